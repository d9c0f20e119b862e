namespace FastLog.Coordination.Regexes;

/// <summary>
/// A compiled pattern: instructions for a machine that is at many of them at once (a nondeterministic automaton). It
/// is at each instruction at most once per character of a name. <see cref="PatternMatcher"/> runs it.
/// </summary>
public sealed class PatternProgram
{
    private PatternProgram(Instruction[] instructions) => Instructions = instructions;

    public enum Operation : byte
    {
        /// <summary>Reads one character of a set.</summary>
        Read,

        /// <summary>Goes on if a condition holds here.</summary>
        Demand,

        /// <summary>Goes on both with the next instruction and with the target.</summary>
        Branch,

        /// <summary>Goes on with the target.</summary>
        Jump,

        /// <summary>All has been matched.</summary>
        Accept,
    }

    public Instruction[] Instructions { get; }

    public static PatternProgram Compile(PatternNode root)
    {
        var instructions = new List<Instruction>((int)root.Size + 1);
        Emit(root, instructions);
        instructions.Add(new Instruction(Operation.Accept));
        return new PatternProgram([.. instructions]);
    }

    private static void Emit(PatternNode node, List<Instruction> instructions)
    {
        switch (node)
        {
            case PatternNode.Characters characters:
                instructions.Add(new Instruction(Operation.Read, Set: characters.Set));
                break;
            case PatternNode.Condition condition:
                instructions.Add(new Instruction(Operation.Demand, Condition: condition.Kind));
                break;
            case PatternNode.Sequence sequence:
                foreach (var part in sequence.Parts)
                {
                    Emit(part, instructions);
                }

                break;
            case PatternNode.Choice choice:
                EmitChoice(choice.Options, instructions);
                break;
            case PatternNode.Repeat { Part.Size: > 0 } repeat:
                EmitRepeat(repeat, instructions);
                break;
            default:
                // What is empty stays empty however often it is repeated.
                break;
        }
    }

    private static void EmitChoice(IReadOnlyList<PatternNode> options, List<Instruction> instructions)
    {
        var jumps = new List<int>();
        for (var i = 0; i < options.Count - 1; i++)
        {
            var branch = Reserve(instructions);
            Emit(options[i], instructions);
            jumps.Add(Reserve(instructions));
            instructions[branch] = new Instruction(Operation.Branch, instructions.Count);
        }

        Emit(options[^1], instructions);
        foreach (var jump in jumps)
        {
            instructions[jump] = new Instruction(Operation.Jump, instructions.Count);
        }
    }

    private static void EmitRepeat(PatternNode.Repeat repeat, List<Instruction> instructions)
    {
        var start = instructions.Count;
        for (var i = 0; i < repeat.Min; i++)
        {
            start = instructions.Count;
            Emit(repeat.Part, instructions);
        }

        if (repeat.Max is { } max)
        {
            var branches = new List<int>();
            for (var i = repeat.Min; i < max; i++)
            {
                branches.Add(Reserve(instructions));
                Emit(repeat.Part, instructions);
            }

            branches.ForEach(branch => instructions[branch] = new Instruction(Operation.Branch, instructions.Count));
        }
        else if (repeat.Min > 0)
        {
            instructions.Add(new Instruction(Operation.Branch, start));
        }
        else
        {
            Reserve(instructions);
            Emit(repeat.Part, instructions);
            instructions.Add(new Instruction(Operation.Jump, start));
            instructions[start] = new Instruction(Operation.Branch, instructions.Count);
        }
    }

    private static int Reserve(List<Instruction> instructions)
    {
        instructions.Add(default);
        return instructions.Count - 1;
    }

    public readonly record struct Instruction(
        Operation Operation, int Target = 0, AsciiSet Set = default, PlaceCondition Condition = default);
}
