namespace FedActors.Simulation.Cluster;

/// <summary>A simulated world: seed, run, machines, network, who comes and goes, and what goes wrong.</summary>
internal sealed record ClusterOptions
{
    /// <summary>The first run's options; its seed is the world's seed.</summary>
    public required RunOptions Run { get; init; }

    public ClientOptions Client { get; init; } = new();

    public NetworkOptions Network { get; init; } = new();

    public DeviceOptions Devices { get; init; } = new();

    /// <summary>Who is there when; null for everybody from the beginning.</summary>
    public MembershipOptions? Membership { get; init; }

    public VanishOptions Vanish { get; init; } = new();

    public AttackOptions Attack { get; init; } = new();

    public JournalFaultOptions Journal { get; init; } = new();

    public IReadOnlyList<ScriptedFault> Script { get; init; } = [];

    public IReadOnlyList<Fault> Faults { get; init; } = [];

    public bool OnDemand { get; init; }

    /// <summary>Events of one moment come in random order.</summary>
    public bool ShuffleTies { get; init; }

    /// <summary>How many regions stand between the centres and the run, each with seeds and a store of its own; 0 for none.</summary>
    public int Regions { get; init; }

    /// <summary>Real threads for training and evaluation; changes nothing but the wall clock.</summary>
    public int Threads { get; init; } = 1;

    /// <summary>The concurrent runs as a scenario describes them.</summary>
    public IReadOnlyList<ScriptedRun> ScriptedRuns { get; init; } = [];

    /// <summary>How many tasks of concurrent runs a site trains at once.</summary>
    public int TrainingSlots { get; init; } = 1;

    public int Seeds { get; init; } = 1;

    public LeadershipOptions Leadership { get; init; } = new();

    public SeedClockOptions Clocks { get; init; } = new();

    public SessionOptions Sessions { get; init; } = new();

    public SimulatedStoreOptions Store { get; init; } = new();

    /// <summary>Virtual time that closing or committing takes the aggregator.</summary>
    public TimeSpan WorkTime { get; init; } = TimeSpan.FromMicroseconds(100);

    /// <summary>The next model is made in the array of the one before, as where models are too large to hold twice.</summary>
    public bool ClosesInPlace { get; init; }

    /// <summary>Key pairs of masked rounds that other worlds have used too; null for fresh ones.</summary>
    internal KnownAgreements? Agreements { get; init; }

    /// <summary>The most models kept; older ones are gone.</summary>
    public int ModelsKept { get; init; } = 4;
}

/// <summary>Who is there from the beginning, who joins and who leaves.</summary>
internal sealed record MembershipOptions
{
    public required int Initial { get; init; }

    public TimeSpan JoinsFrom { get; init; }

    public TimeSpan JoinsUntil { get; init; }

    public double LeaveShare { get; init; }
}

/// <summary>Asked centres that vanish at a random point of their work.</summary>
internal sealed record VanishOptions
{
    public double Probability { get; init; }

    public TimeSpan ReturnsAfter { get; init; } = TimeSpan.FromSeconds(30);
}
