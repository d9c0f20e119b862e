using FastLog.Coordination.Share;
using FastLog.Coordination.Tests.Simulation;
using FastLog.Protocol;
using static FastLog.Coordination.Tests.Share.SimulatedShareCoordinator;

namespace FastLog.Coordination.Tests.Share;

/// <summary>What a broker could get wrong; histories have to show each of them.</summary>
public enum ShareMistake
{
    None,
    AnswersBeforeStored,
    OldLeaderIsNotFenced,
    LoadsOnlyStartOffset,
    ForgetsDeliveryCounts,
    StartsBehindUnfinished,
    ReleasesLiveWorker,
    ArchivesWithoutDeadLetter,
    IgnoresBackoff,
    IgnoresDelay,
}

/// <summary>
/// One seeded history of a share partition: workers are slow and die, leaders crash or go on after they were replaced,
/// the coordinator crashes, share.version is raised and the log is pruned. The state machines are the broker's; the
/// shell around them is this class.
/// </summary>
internal sealed class ShareHistory
{
    private const int NoiseMs = 5_000;
    private const int CalmMsMax = 120_000;
    private const int StepMs = 10;

    private readonly SimulatedWorld _world;
    private readonly ShareMistake _mistake;
    private readonly MemoryShareLog _log = new();
    private readonly SimulatedShareCoordinator _coordinator;
    private readonly DeliveryCheck _check;
    private readonly List<Leader> _leaders = [];
    private readonly string[] _workers;
    private DeliveryRules _rules;
    private int _leaderEpoch;

    public ShareHistory(int seed, ShareMistake mistake)
    {
        (_world, _mistake) = (new SimulatedWorld(seed) { IsNoisy = false }, mistake);
        _rules = new DeliveryRules(Random.Next(100, 600), Random.Next(1, 6), Random.Next(5, 100))
        {
            DelayMs = Random.Next(2) * 150,
            BackoffMs = Random.Next(2) * 40,
            BackoffMsMax = 100,
            HasDeadLetters = Random.Next(2) == 0,
        };
        _check = new DeliveryCheck(_log, _rules, _world.Time);
        _coordinator = new SimulatedShareCoordinator(_world);
        _workers = [.. Enumerable.Range(0, Random.Next(1, 8)).Select(i => $"worker-{i}")];
    }

    private Random Random => _world.Random;

    private long NowMs => _world.Time.NowMs;

    /// <returns>What went wrong in its first line, and what came before; null when all promises held.</returns>
    public string? Run()
    {
        try
        {
            _coordinator.Ask((shard, turn) => shard.Initialize(turn, Key, 1, 0));
            Load(_leaderEpoch);
            for (var ms = 0; ms <= NoiseMs || !IsWorkedOff(); ms += StepMs)
            {
                SimulationFailure.Unless(ms < CalmMsMax, () => "the queue is stuck");
                _world.IsNoisy = ms < NoiseMs;
                Disturb();
                _leaders.ForEach(Step);
                _world.Time.Advance(StepMs);
            }

            _check.OnEnd();
            return null;
        }
        catch (SimulationFailure failure)
        {
            return $"{failure.Message}\n{_rules}\n{_world.Trail}";
        }
    }

    private bool IsWorkedOff() =>
        _coordinator.Ask((shard, _) => shard.Summarize(Key)).State.StartOffset == _log.EndOffset;

    private void Disturb()
    {
        if (_world.Happens(0.15))
        {
            _log.Append(Random.Next(1, 10), NowMs, !_world.Happens(0.1), gap: _world.Happens(0.1) ? 3 : 0);
        }

        if (_world.Happens(0.005))
        {
            _coordinator.Crash();
        }

        if (!_coordinator.UsesKafkaRecords && _world.Happens(0.003))
        {
            _world.Note("share.version is raised");
            (_coordinator.UsesKafkaRecords, _rules) = (true, _rules with { HalvesBatches = true });
        }

        if (_coordinator.UsesKafkaRecords && _world.Happens(0.02))
        {
            _coordinator.Prune();
        }

        if (_world.Happens(0.01))
        {
            _world.Note($"leader {++_leaderEpoch} is elected");
            _leaders.RemoveAll(_ => Random.Next(2) == 0);
            Load(_leaderEpoch);
        }

        if (_world.Happens(0.03))
        {
            Kill(Random.Next(_workers.Length));
        }
    }

    private void Kill(int index)
    {
        var dead = _workers[index];
        _world.Note($"{dead} dies");
        _workers[index] = $"worker-{index}-{NowMs}";
        // Either its connections end, or it hangs and its locks run out.
        if (Random.Next(2) == 0)
        {
            _check.OnDisconnected(dead);
            var released = _mistake == ShareMistake.ReleasesLiveWorker ? _workers[0] : dead;
            _leaders.ForEach(leader => leader.State.ReleaseAll(released, NowMs));
        }
    }

    private void Load(int epoch) => _coordinator.Send((shard, turn) => shard.Read(turn, Key, epoch), answer =>
    {
        if (answer.Error == ErrorCode.None)
        {
            var batches = answer.State.Batches.Where(batch => _mistake != ShareMistake.LoadsOnlyStartOffset
                && (_mistake != ShareMistake.ForgetsDeliveryCounts || batch.State != DeliveryState.Available));
            var rules = _mistake == ShareMistake.IgnoresBackoff ? _rules with { BackoffMs = 0 }
                : _mistake == ShareMistake.IgnoresDelay ? _rules with { DelayMs = 0 }
                : _rules;
            _leaders.Add(new Leader(epoch, new(answer.State with { Batches = [.. batches] }, rules, NowMs)));
        }
        else if (epoch == _leaderEpoch)
        {
            Load(epoch);
        }
    });

    private void Step(Leader leader)
    {
        if (leader.State.DueMs <= NowMs)
        {
            leader.State.Expire(NowMs);
        }

        if (leader.State.CanAcquire(_log.EndOffset))
        {
            Fetch(leader, _workers[Random.Next(_workers.Length)]);
        }

        if (!leader.IsWriting && (leader.State.HasChanges || leader.Answers.Count + leader.State.ArchivingCount > 0))
        {
            Write(leader);
        }
    }

    private void Fetch(Leader leader, string worker)
    {
        var (records, bytes) = (Random.Next(1, 12), Random.Next(1, 30));
        var budget = new FetchBudget(records, bytes, isExact: Random.Next(2) == 0) { BatchSize = records };
        var acquired = leader.State.Acquire(worker, budget, _log, NowMs);
        SimulationFailure.Unless(
            budget.Bytes >= 0 || _log.Find(acquired[0].FirstOffset) == _log.Find(acquired[^1].LastOffset),
            () => $"an answer of several batches has more than {bytes} bytes");
        foreach (var batch in acquired)
        {
            _world.Note($"leader {leader.Epoch} gives {worker} {batch}");
            for (var offset = batch.FirstOffset; offset <= batch.LastOffset; offset++)
            {
                _check.OnDelivered(leader.Epoch, worker, offset, batch.DeliveryCount);
                Work(leader, worker, offset);
            }
        }
    }

    private void Work(Leader leader, string worker, long offset) =>
        _world.Time.After(Random.Next(_world.Happens(0.1) ? 800 : 50), () =>
        {
            if (!_workers.Contains(worker) || !_leaders.Contains(leader))
            {
                return;
            }

            var type = _world.Happens(0.5) ? (AcknowledgeType)Random.Next(2, 5) : AcknowledgeType.Accept;
            leader.State.Expire(NowMs);
            var isLate = offset < leader.State.StartOffset;
            var error = leader.State.Acknowledge(worker, [new(offset, offset, type)], NowMs);
            _world.Note($"{worker} says {type} of {offset} to leader {leader.Epoch}: {error}");
            SimulationFailure.Unless(!isLate || error == ErrorCode.None, () => $"a late {type} is refused");
            var answer = isLate
                ? _check.OnSaidLate(leader.Epoch, offset)
                : _check.OnSaid(leader.Epoch, worker, offset, type, error == ErrorCode.None);
            if (error == ErrorCode.None)
            {
                leader.Answers.Add(answer);
            }

            if (type == AcknowledgeType.Renew)
            {
                Work(leader, worker, offset);
            }
        });

    private void Write(Leader leader)
    {
        var (changes, letters, answers) = (leader.State.TakeChanges(), leader.State.FindDeadLetters(5), leader.Answers);
        (leader.IsWriting, leader.Answers) = (true, []);
        var sent = _mistake switch
        {
            ShareMistake.OldLeaderIsNotFenced => changes with { LeaderEpoch = _leaderEpoch },
            ShareMistake.StartsBehindUnfinished => changes with { StartOffset = leader.State.EndOffset },
            _ => changes,
        };
        if (_mistake == ShareMistake.AnswersBeforeStored)
        {
            answers.ForEach(answer => answer());
        }

        _coordinator.Send((shard, turn) => shard.Write(turn, Key, sent), written =>
        {
            leader.IsWriting = false;
            if (written.Error == ErrorCode.FencedLeaderEpoch)
            {
                _leaders.Remove(leader);
            }
            else if (written.Error != ErrorCode.None)
            {
                leader.State.Restore(changes);
            }
            else if (_leaders.Contains(leader))
            {
                answers.ForEach(answer => answer());
                WriteDeadLetters(leader, letters);
            }
        });
    }

    private void WriteDeadLetters(Leader leader, List<DeadLetter> letters)
    {
        var isWritten = !_world.Happens(0.2);
        if (isWritten)
        {
            letters.ForEach(letter => _check.OnDeadLetter(letter.Offset));
        }

        if (isWritten || _mistake == ShareMistake.ArchivesWithoutDeadLetter)
        {
            leader.State.Archive(letters, letters.Count);
        }
    }

    private sealed record Leader(int Epoch, SharePartition State)
    {
        public bool IsWriting { get; set; }

        public List<Action> Answers { get; set; } = [];
    }
}
