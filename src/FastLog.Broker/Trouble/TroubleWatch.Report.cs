using FastLog.Broker.Authorization;
using FastLog.Broker.Requests;
using FastLog.Network;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;
using TroubleSubject = FastLog.Protocol.Messages.DescribeClusterResponse.TroubleSubject;

namespace FastLog.Broker.Trouble;

/// <content>What each user is told of it.</content>
internal sealed partial class TroubleWatch
{
    /// <summary>Adds both lists, with the rights of <c>fastlog top</c>: other users' clients take Describe on the
    /// cluster, and a topic that the asker may not describe is left out of its entry.</summary>
    public void AddTo(DescribeClusterResponse response, int windowMs, RequestContext context)
    {
        var (nowMs, asker) = (usage.NowMs, context.Principal.ToString());
        var startMs = nowMs - Math.Min(windowMs, KeptMs);
        var startedMs = time.GetUtcNow().ToUnixTimeMilliseconds() - nowMs;
        var seesAll = context.Allows(AclOperation.Describe, AclResourceType.Cluster, AclBinding.ClusterName);
        (response.CountsErrors, response.HidesOtherUsers) = (true, !seesAll);
        response.HasDroppedTrouble = Math.Max(Refusals.DroppedMs, _slow.DroppedMs) >= startMs;
        foreach (var row in Refusals.Since(startMs).Where(row => seesAll || row.Key.Client.User == asker))
        {
            var entry = response.Refusals.Add();
            Describe(row, entry.Subject);
            (entry.Effect, entry.Error) = ((sbyte)row.Key.Cause.Effect, row.Key.Cause.Error);

            // A message may repeat the topic's name, as that of a schema's subject does.
            entry.Message = entry.Subject.Topic == row.Key.Topic ? row.Sample : "You may not describe the topic.";
        }

        foreach (var row in _slow.Since(startMs).Where(row => seesAll || row.Key.Client.User == asker))
        {
            var (entry, slow) = (response.SlowRequests.Add(), row.Sample);
            Describe(row, entry.Subject);
            (entry.Phase, entry.FollowerId) = ((sbyte)row.Key.Cause.Phase, row.Key.Cause.FollowerId ?? -1);
            (entry.RequestBytes, entry.ResponseBytes) = (slow.RequestBytes, slow.ResponseBytes);
            entry.AtMs = startedMs + slow.AtMs;
            for (var phase = 0; phase < PhaseTimes.PhasesCount; phase++)
            {
                entry.PhaseMs.Add(time.GetElapsedTime(0, slow.Spent[(RequestPhase)phase]).TotalMilliseconds);
            }
        }

        void Describe<TCause, TSample>(TroubleRow<TCause, TSample> row, TroubleSubject subject)
        {
            var (client, api, topic, _) = row.Key;
            (subject.Principal, subject.ClientId, subject.Host) = (client.User, client.ClientId, client.Host);
            (subject.Api, subject.Count, subject.LastMs) = (api, row.Count, startedMs + row.LastMs);
            var maySee = topic is not null && context.Allows(AclOperation.Describe, AclResourceType.Topic, topic);
            subject.Topic = maySee ? topic : null;
        }
    }
}
