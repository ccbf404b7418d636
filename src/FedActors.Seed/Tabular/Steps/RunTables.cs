namespace FedActors.Seed.Tabular.Steps;

/// <summary>What one run's steps have learnt about the sites' tables. Each step leaves it to the next.</summary>
internal sealed class RunTables(StepContext run)
{
    /// <summary>The module registers its announcer together with its kinds of run.</summary>
    public BriefAnnouncer Briefs { get; } = (BriefAnnouncer)run.Sites.Announcer;

    public SiteReports Reports => Briefs.Reports;

    /// <summary>The columns that the sites agreed on; null if the run needs no agreement.</summary>
    public AgreedColumns? Columns { get; set; }

    /// <summary>The sites that were present when the columns were agreed, if the sites take turns; otherwise null.</summary>
    public IReadOnlyList<ReportedTable>? FirstShift { get; set; }

    /// <summary>The sites of an analysis run; null until they are fixed.</summary>
    public FixedCohort? Cohort { get; set; }

    /// <summary>The run's options with the schema that its sites agreed on.</summary>
    public FederationOptions AgreedOptions =>
        Columns is { } agreed ? run.Options with { Data = run.Options.Data with { AgreedSchema = agreed.Schema } } : run.Options;
}
