using FastLog.Coordination.Share;
using FastLog.Protocol;
using static FastLog.Coordination.Share.AcknowledgeType;

namespace FastLog.Coordination.Tests.Share;

/// <summary>The records of members that ask for retries which outlast an outage.</summary>
public sealed class PatientRetryTests
{
    private static readonly DeliveryRules Rules =
        new DeliveryRules(LockDurationMs: 100, DeliveriesMax: 3, UnfinishedMax: 4) { HasDeadLetters = true }
            .WithPatience(deliveriesMax: 6, backoffMs: 10, backoffMsMax: 40, waitingMax: 5);

    private readonly MemoryShareLog _log = new();
    private SharePartition _partition = new(new ShareState(1, 1, 0, []), Rules, 0);
    private long _nowMs;

    [Theory]
    [InlineData(true, new long[] { 0, 10, 30, 70, 110, 150 })]
    [InlineData(false, new long[] { 0, 0, 0 })]
    public void Only_a_patient_member_gets_more_tries_and_pauses(bool isPatient, long[] expectedMs)
    {
        _log.Append(1);
        List<long> triedMs = [];
        for (; _nowMs < 1000; _nowMs++)
        {
            while (Acquire(1, isPatient) != "")
            {
                triedMs.Add(_nowMs);
                Say(0, 0, Release);
            }
        }

        Assert.Equal(expectedMs, triedMs);
        Assert.Equal([new(0, (short)expectedMs.Length, IsRejected: false)], _partition.FindDeadLetters(10));
    }

    [Fact]
    public void The_next_leader_goes_on_with_a_record_beyond_the_usual_limit()
    {
        _log.Append(2);
        Fail(times: 3, last: 1);
        Assert.Equal("0-1#4", Acquire(2));
        Say(0, 0, Release);
        Say(1, 1, Reject);

        _partition = new SharePartition(_partition.TakeChanges(), Rules, _nowMs);

        Assert.Equal([new(1, 4, IsRejected: true)], _partition.FindDeadLetters(10));
        Assert.Equal("", Acquire(2));
        _nowMs += 40;
        Assert.Equal("0-0#5", Acquire(2));
        Say(0, 0, Release);
        _nowMs += 40;
        Assert.Equal("0-0#6", Acquire(2));
    }

    [Fact]
    public void Another_member_gets_such_a_record_alone_for_its_last_try()
    {
        _log.Append(2);
        Fail(times: 3, last: 1);

        Assert.Equal("0-0#4", Acquire(2, isPatient: false));
        Say(0, 0, Release);

        Assert.Equal([new(0, 4, IsRejected: false)], _partition.FindDeadLetters(10));
    }

    [Fact]
    public void Records_that_are_lost_with_their_worker_come_singly_as_early_as_usual_and_keep_their_tries()
    {
        _log.Append(2);
        foreach (var expected in (string[])["0-1#1", "0-1#2", "0-0#3"])
        {
            Assert.Equal(expected, Acquire(2));
            _partition.ReleaseAll("m", _nowMs);
            _nowMs += 40;
        }

        Assert.Equal("1-1#3", Acquire(2));
        Assert.Equal("0-0#4", Acquire(2));
    }

    [Fact]
    public void Records_that_wait_take_no_locks_up_to_their_own_limit()
    {
        _log.Append(100);
        foreach (var (first, last) in ((int, int)[])[(0, 3), (4, 7), (8, 8)])
        {
            Assert.Equal($"{first}-{last}#1", Acquire(100));
            Say(first, last, Release);
        }

        Assert.Equal("", Acquire(100));
    }

    [Fact]
    public void Jobs_that_fail_slowly_take_turns_with_each_other_and_with_new_ones()
    {
        _log.Append(3);
        Fail(times: 1, last: 2);
        _log.Append(100);
        List<long> offsets = [];
        while (offsets.Count < 9)
        {
            var offset = _partition.Acquire("m", new(1, 100, true) { IsPatient = true }, _log, _nowMs)[0].FirstOffset;
            offsets.Add(offset);
            _nowMs += 50;
            Say(offset, offset, offset < 3 ? Release : Accept);
        }

        Assert.Equal([0, 3, 1, 4, 2, 5, 6, 0, 7], offsets);
    }

    private void Fail(int times, long last)
    {
        for (var count = 1; count <= times; count++)
        {
            Assert.Equal($"0-{last}#{count}", Acquire(100));
            Say(0, last, Release);
            _nowMs += 40;
        }
    }

    private string Acquire(int count, bool isPatient = true) => string.Join(
        ' ',
        _partition.Acquire("m", new(count, int.MaxValue, true) { IsPatient = isPatient }, _log, _nowMs)
            .Select(batch => $"{batch.FirstOffset}-{batch.LastOffset}#{batch.DeliveryCount}"));

    private void Say(long first, long last, AcknowledgeType type) =>
        Assert.Equal(ErrorCode.None, _partition.Acknowledge("m", [new(first, last, type)], _nowMs));
}
