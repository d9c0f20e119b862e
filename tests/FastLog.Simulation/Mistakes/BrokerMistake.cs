using FastLog.Coordination.Runtime;
using FastLog.Protocol;
using FastLog.Replication;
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

    /// <summary>Whether a producer with acks=all hears of success as soon as one disk has its records.</summary>
    public virtual bool AcknowledgesTooEarly => false;

    /// <summary>Whether disks are lost of replicas that may lead although they are not in sync.</summary>
    public virtual bool LosesEligibleDisks => false;

    /// <summary>The id of a directory on an emptied disk; null for a new one.</summary>
    public virtual Guid? DirectoryIdOfEmptied(Guid before) => null;

    /// <summary>What a broker that registers says of its last run: the epoch up to which its logs are whole.</summary>
    public virtual long PreviousEpoch(BrokerMachine broker, long found) => found;

    /// <summary>What takes changes of in-sync replicas to the controller.</summary>
    public virtual IIsrChanges Meddle(IIsrChanges changes) => changes;

    /// <summary>The log of a coordinator.</summary>
    public virtual ICoordinatorLog Keep(ICoordinatorLog log) => log;

    /// <summary>What the object store gets of an object.</summary>
    public virtual byte[] Upload(string name, byte[] bytes) => bytes;

    /// <summary>Whether an object that is to be deleted is.</summary>
    public virtual bool Deletes(string name) => true;

    /// <summary>A broker is about to delete its old segments.</summary>
    public virtual void BeforeRetention(BrokerMachine broker)
    {
    }

    /// <summary>A broker is about to open its directory.</summary>
    public virtual void BeforeStart(BrokerMachine broker)
    {
    }

    /// <summary>A request on its way out.</summary>
    public virtual void Ask(SimulatedMachine caller, IRequest request)
    {
    }

    /// <summary>A broker has done what the metadata asks for.</summary>
    public virtual void OnMetadata(BrokerMachine broker)
    {
    }

    /// <summary>A broker is about to read for a fetch.</summary>
    public virtual void BeforeRead(BrokerMachine broker, bool isFollower)
    {
    }
}
