using System.Numerics;
using System.Runtime.InteropServices;
using static FastLog.Coordination.Regexes.PatternProgram;

namespace FastLog.Coordination.Regexes;

/// <summary>
/// Matches one name after the other against a program. It remembers where each character has led (a deterministic
/// automaton, built as far as the names need it), so the names of a cluster soon cost one step a character. Its memory
/// grows with its steps, by a few bytes each. One thread at a time.
/// </summary>
internal sealed class PatternMatcher
{
    // What it costs to allocate a state and to look it up, besides its instructions.
    private const int StepsPerState = 32;

    private readonly Instruction[] _instructions;
    private readonly byte[] _classes = new byte[128];
    private readonly int _classesCount;
    private readonly Dictionary<Place, State> _states = [];
    private readonly State _start;

    // For each instruction, the number of the last walk that has reached it.
    private readonly int[] _reachedIn;
    private readonly Stack<int> _open = new();
    private readonly ulong[] _next;
    private readonly List<int> _listed = [];
    private int _walk;

    public PatternMatcher(PatternProgram program)
    {
        _instructions = program.Instructions;
        _reachedIn = new int[_instructions.Length];
        _next = new ulong[(_instructions.Length / 64) + 1];
        _classesCount = Classify();
        _start = new State(new Place([0], Neighbour.None), _classesCount);
    }

    /// <summary>All that conditions ask about the character on one side of a place.</summary>
    private enum Neighbour
    {
        None,
        Newline,
        Word,
        Other,
    }

    /// <summary>The work so far. A step reads a character or looks at an instruction, in a few nanoseconds.</summary>
    public long StepsCount { get; private set; }

    /// <summary>Whether the whole name matches. Each character takes at most two steps an instruction.</summary>
    public bool Matches(string name)
    {
        var state = _start;
        foreach (var character in name)
        {
            StepsCount++;
            if (character >= _classes.Length || state.Place.Instructions.Length == 0)
            {
                return false;
            }

            state = state.Next[_classes[character]] ??= Follow(state.Place, character);
        }

        return state.IsMatch ??= Walk(state.Place, character: null);
    }

    private static Neighbour NeighbourOf(char? character) => character switch
    {
        null => Neighbour.None,
        '\n' => Neighbour.Newline,
        _ => AsciiSet.WordCharacters.Contains(character.Value) ? Neighbour.Word : Neighbour.Other,
    };

    private static bool Holds(PlaceCondition condition, Neighbour before, Neighbour after) => condition switch
    {
        PlaceCondition.BeginOfText => before == Neighbour.None,
        PlaceCondition.EndOfText => after == Neighbour.None,
        PlaceCondition.BeginOfLine => before is Neighbour.None or Neighbour.Newline,
        PlaceCondition.EndOfLine => after is Neighbour.None or Neighbour.Newline,
        PlaceCondition.WordBoundary => (before == Neighbour.Word) != (after == Neighbour.Word),
        _ => (before == Neighbour.Word) == (after == Neighbour.Word),
    };

    /// <summary>Gives one number to all characters that the program does not tell apart.</summary>
    private int Classify()
    {
        List<UInt128> classes = [AsciiSet.All.Bits];
        var sets = _instructions.Select(one => one.Set).Append(AsciiSet.WordCharacters).Append(AsciiSet.Of("\n"));
        StepsCount += _instructions.Length;
        foreach (var set in sets.Distinct())
        {
            StepsCount += classes.Count;
            for (var i = classes.Count - 1; i >= 0; i--)
            {
                var inside = classes[i] & set.Bits;
                if (inside != UInt128.Zero && inside != classes[i])
                {
                    classes[i] ^= inside;
                    classes.Add(inside);
                }
            }
        }

        for (var i = 0; i < classes.Count; i++)
        {
            for (var left = classes[i]; left != UInt128.Zero; left &= left - UInt128.One)
            {
                _classes[(int)UInt128.TrailingZeroCount(left)] = (byte)i;
            }
        }

        return classes.Count;
    }

    private State Follow(Place from, char character)
    {
        Walk(from, character);
        _listed.Clear();
        for (var i = 0; i < _next.Length; i++)
        {
            for (; _next[i] != 0; _next[i] &= _next[i] - 1)
            {
                _listed.Add((i * 64) + BitOperations.TrailingZeroCount(_next[i]));
            }
        }

        StepsCount += (_next.Length / 4) + _listed.Count + StepsPerState;
        var place = new Place([.. _listed], NeighbourOf(character));
        if (!_states.TryGetValue(place, out var state))
        {
            StepsCount += _classesCount;
            _states[place] = state = new State(place, _classesCount);
        }

        return state;
    }

    /// <summary>Follows what needs no character, and marks the successors of what reads this one.</summary>
    /// <returns>Whether the end of the program is reached before the character.</returns>
    private bool Walk(Place from, char? character)
    {
        var (after, isAccepted) = (NeighbourOf(character), false);
        _walk++;
        foreach (var at in from.Instructions)
        {
            Open(at);
        }

        while (_open.TryPop(out var at))
        {
            StepsCount++;
            ref readonly var instruction = ref _instructions[at];
            switch (instruction.Operation)
            {
                case Operation.Read when character is { } read && instruction.Set.Contains(read):
                    _next[(at + 1) / 64] |= 1UL << ((at + 1) % 64);
                    break;
                case Operation.Demand when Holds(instruction.Condition, from.Before, after):
                    Open(at + 1);
                    break;
                case Operation.Branch:
                    Open(instruction.Target);
                    Open(at + 1);
                    break;
                case Operation.Jump:
                    Open(instruction.Target);
                    break;
                default:
                    isAccepted |= instruction.Operation == Operation.Accept;
                    break;
            }
        }

        return isAccepted;
    }

    private void Open(int at)
    {
        if (_reachedIn[at] != _walk)
        {
            _reachedIn[at] = _walk;
            _open.Push(at);
        }
    }

    /// <summary>Where the program goes on between two characters.</summary>
    /// <param name="Instructions">In ascending order.</param>
    /// <param name="Before">The character that was read last.</param>
    private readonly record struct Place(int[] Instructions, Neighbour Before)
    {
        public bool Equals(Place other) =>
            Before == other.Before && Instructions.AsSpan().SequenceEqual(other.Instructions);

        public override int GetHashCode()
        {
            var hash = new HashCode();
            hash.Add(Before);
            hash.AddBytes(MemoryMarshal.AsBytes(Instructions.AsSpan()));
            return hash.ToHashCode();
        }
    }

    private sealed class State(Place place, int classesCount)
    {
        public Place Place { get; } = place;

        /// <summary>By the class of the next character; null until a name has gone that way.</summary>
        public State?[] Next { get; } = new State?[classesCount];

        /// <summary>Whether a name that ends here matches; null until one has.</summary>
        public bool? IsMatch { get; set; }
    }
}
