namespace FedActors.Simulation.Chaos;

/// <summary>The facts about a run that outlast a leader: its stored state, and the faults and decisions that await it.</summary>
internal sealed class ModelledRun(PlannedRun planned)
{
    public PlannedRun Planned => planned;

    public RunPlan Plan => planned.Plan;

    public string Name => Record.Name;

    public RunRecord Record { get; set; } = planned.Record;

    /// <summary>The position in the order of submission; 0 until the run is submitted.</summary>
    public long Order { get; set; }

    public bool IsArchived { get; set; }

    public RunWish Wish { get; set; }

    public int Quorum { get; set; } = planned.Plan.SitesMin;

    public int Rounds { get; set; } = planned.Rounds;

    public int Committed { get; set; }

    public bool HasBegunRounds { get; set; }

    public HashSet<RunStep> StepsDone { get; } = [];

    /// <summary>The sites that must all take part: the listed sites, or the cohort once it is fixed.</summary>
    public IReadOnlyList<string> Required { get; set; } = planned.Plan.Sites;

    public SiteVerdict[] Stances { get; } = [.. planned.Stances];

    /// <summary>What each site would decide if it had approved the run's project.</summary>
    public SiteVerdict[] OwnStances { get; } = [.. planned.Stances];

    public int CrashesLeft { get; set; }

    public bool FailsNext { get; set; }

    /// <summary>Whether the run waits for every site's decision before it fixes its cohort.</summary>
    public bool AwaitsAll => Record.Kind != RunKind.Training && Required.Count == 0;
}
