using FastLog.Protocol;
using FastLog.Replication.Context;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Mistakes;

/// <summary>
/// A mistake planted where the parts of a broker meet each other, their disk or their network, so that the production
/// code is the same as ever. This one is none: others replace what they get wrong.
/// </summary>
internal class BrokerMistake
{
    public static readonly BrokerMistake None = new();

    /// <summary>Whether disks are lost of replicas that may lead although they are not in sync.</summary>
    public virtual bool LosesEligibleDisks => false;

    /// <summary>The id of a directory on an emptied disk; null for a new one.</summary>
    public virtual Guid? DirectoryIdOfEmptied(Guid before) => null;

    /// <summary>The cluster in which this mistake shows soonest, made of the one that was drawn. Only requests to a
    /// controller in another process pass the wire.</summary>
    public virtual BrokerPlan Suit(BrokerPlan plan) => this == None ? plan : plan with
    {
        ControllersCount = 1,
        IsCombined = false,
        BrokersCount = 2,
        ReplicasCount = 2,
        InsyncReplicasMin = 1,
        PartitionsCount = 1,
        IsSynced = true,
        HasGroup = false,
        HasPipelines = false,
        HasTwoDirectories = false,
        HasJournalVolume = false,
        NoiseMs = 10_000,
        ProduceMsMax = 100,
        SyncMsMax = 5,
        CheckpointMs = 10_000,
    };

    /// <summary>The faults that come before those of the seed.</summary>
    public virtual void Provoke(Provocations faults)
    {
    }

    /// <summary>What takes changes of in-sync replicas to the controller.</summary>
    public virtual IIsrChanges Meddle(IIsrChanges changes) => changes;

    /// <summary>What the object store gets of an object.</summary>
    public virtual byte[] Upload(string name, byte[] bytes) => bytes;

    /// <summary>Whether an object that is to be deleted is.</summary>
    public virtual bool Deletes(string name) => true;

    /// <summary>A broker is about to open its directory.</summary>
    public virtual void BeforeStart(NodeMachine broker)
    {
    }

    /// <summary>A request on its way out.</summary>
    public virtual void Ask(SimulatedMachine caller, IRequest request)
    {
    }

    /// <summary>A broker has done what the metadata asks for.</summary>
    public virtual void OnMetadata(NodeMachine broker)
    {
    }

    /// <summary>A broker has done something.</summary>
    public virtual void OnDone(NodeMachine broker)
    {
    }
}
