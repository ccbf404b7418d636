using Microsoft.Extensions.Logging;

namespace FedActors.Sites.Admission;

/// <summary>One run at this site: the data that it uses and whether the site has accepted it.</summary>
/// <param name="description">Null if the seed nodes are of an earlier release and send only the run's name.</param>
/// <param name="options">The node's options for the run's data set.</param>
internal sealed class SiteRun(string run, RunDescription? description, NodeOptions options) : IDisposable
{
    private bool _isClaimRecorded;

    public string Run => run;

    public RunDescription? Description => description;

    public Sha256Digest? DescriptionDigest { get; } = description?.Digest();

    public string DataSet => description?.Data.Set ?? SiteRequest.DefaultDataSet;

    /// <summary>
    /// The node's options, adjusted to the rows that the run selects. For images, only the run's test fraction and split method
    /// are applied.
    /// </summary>
    public NodeOptions Options => options with
    {
        Rules = Rules,
        Federation = options.Federation with
        {
            Model = description is null || !options.Federation.Model.IsOfSiteCode ? options.Federation.Model
                : ScriptInputs.Over(description.Method.Script, options.Federation.Model),
            Protection = description?.Offer(),
            Data = Data?.Rows?.Data ?? ApplySplit(options.Federation.Data, description?.Data),
        },
    };

    /// <summary>Whether a script loads its own data, so that the node cannot describe the data.</summary>
    public bool HasOwnData => options.Federation.Model.IsOfSiteCode && Data is { IsDescribed: false };

    /// <inheritdoc cref="ModelRecord.IsCombinable"/>
    public bool IsCombinable => description is not null && Data is { IsDescribed: true } && options.Federation.Data.IsTable
        && (description.Study is not null || !options.Federation.Model.IsOfProcess);

    /// <summary>The site's memory of earlier runs. Null for an <see cref="OpenSite"/>.</summary>
    public SiteLedgers? Ledgers { get; set; }

    public bool IsOpen => Ledgers is null;

    public DataSetRules Rules => RepeatingRows is { } rows
        ? options.Rules with { RowsMin = rows.People.RowsMin(options.Rules.CellMin) } : options.Rules;

    /// <summary>The threshold in rows that the seed node must apply to the totals of a training run.</summary>
    public int TotalRowsMin => Threshold.RowsMin(Rules.CellMin, RepeatingRows?.RowsPerPerson ?? 1);

    /// <summary>The data read for the run; null if the run was refused before reading.</summary>
    public RunData? Data { get; init; }

    public SiteRequest? Request { get; init; }

    /// <summary>Null if the site treats the run as one without a project.</summary>
    public ProjectReview? Project { get; set; }

    /// <summary>The code that trains instead of the site's own; null if there is none, or until it is admitted.</summary>
    public BroughtCode? Code { get; set; }

    /// <summary>Whether a person decides on this very run. An approval of code is not tied to one run's terms.</summary>
    public bool IsManual => Approval is not null && Request?.Code is not { RunNeedsApproval: false };

    /// <summary>
    /// Whether the run depends on a person's approval, which holds every task to the run's description. It does not if the site
    /// would take the same run without its project.
    /// </summary>
    public bool NeedsApproval => IsManual || Rules.RequiresProject
        || Project is { Terms: not { IsOptional: true, RequiresMasks: false, RequiresPrivacy: false } };

    /// <summary>
    /// The reason why the site does not take part; null if the run is accepted or is only awaiting manual approval.
    /// </summary>
    public RunRefusal? Refusal { get => Setback ?? field; init; }

    /// <summary>The reason why the site has left the run after accepting it. Any thread may set it.</summary>
    public RunRefusal? Setback { get; set; }

    /// <inheritdoc cref="SiteTable.Consent"/>
    public SiteConsent? Consent { get; init; }

    /// <inheritdoc cref="SiteTable.IdleConsent"/>
    public SiteConsent? IdleConsent { get; init; }

    /// <inheritdoc cref="SiteTable.FixedTerms"/>
    public SiteConsent? FixedTerms { get; init; }

    /// <summary>The decisions on changes of sites that this site has verified for the run.</summary>
    public ChangeDecisions Changes { get; set; } = ChangeDecisions.None;

    /// <summary>Whether the site has accepted a core, so that the run's other sites may change.</summary>
    public bool HasCore { get; set; }

    /// <summary>The site's last description before it withheld its own values; null if it has sent none.</summary>
    public SiteTable? WholeTable { get; set; }

    /// <summary>The values that another site is known to have too, each with its column.</summary>
    public HashSet<string> SharedValues { get; } = [];

    /// <summary>The first <see cref="RunBrief.Levels"/> that the site has received. Further ones could test guesses.</summary>
    public IReadOnlyDictionary<string, string[]>? StudyLevels { get; set; }

    /// <inheritdoc cref="RunBrief.WordRefusal"/>
    public string? WordRefusal { get; set; }

    /// <summary>Returns the approver's current decision; null if the site does not require manual approval.</summary>
    public Func<Verdict?>? Approval { get; init; }

    /// <summary>
    /// Whether the data are prepared for the run. If the run had to wait for approval, the data are read again once it is
    /// approved.
    /// </summary>
    public bool IsReady { get; init; }

    /// <summary>
    /// The run's claim on the rows that it may use. Null if the site does not guard against differencing attacks, which compare
    /// the results of runs on similar rows.
    /// </summary>
    public RowHistory.RowClaim? Claim { get; init; }

    /// <summary>Whether the site accepts the run. This can change at any time, because an approval can be withdrawn.</summary>
    public bool IsAccepted => IsReady && Refusal is null && (Approval is null || Approval() == Verdict.Approved)
        && Project?.Objection() is null;

    /// <summary>The rows of a training run if people have several, which raises the threshold of sums and scores.</summary>
    private SiteRows? RepeatingRows => !IsOpen && Data?.Rows is { People.Repeat: true } rows ? rows : null;

    /// <summary>Applies a run's test fraction and split method to data that are not the site's own table.</summary>
    public static DataOptions ApplySplit(DataOptions own, DataRequest? asked) => asked is null ? own : own with
    {
        Request = own.Request with { TestShare = asked.TestShare ?? own.Request.TestShare },
        Split = asked.Shuffled == true ? SplitKind.Shuffled : own.Split,
    };

    /// <summary>Returns why the run's project forbids a sum with these sites, as a clause, or null.</summary>
    public string? ValidatePeers(IEnumerable<string> sites) =>
        NeedsApproval && Project?.Terms is { } project && sites.FirstOrDefault(site => !project.HasSite(site)) is { } outsider
            ? $"the project {project.Name} does not include the site {SafeText.Line(outsider)}"
            : null;

    /// <summary>Returns the site's decision in the form that is sent to the seed node.</summary>
    public SiteDecision Decision() => (Refusal, Approval is null ? Verdict.Approved : Approval()) switch
    {
        ({ } refusal, _) => Declined(refusal.Cause, refusal.ForOperator) with { Failure = refusal.Failure },
        _ when Project?.Objection() is { } objection => objection,
        (_, null) when !IsManual =>
            new() { Decision = Acceptance.Waiting, Flaw = "the run's code requires approval at the site" },
        (_, null) => new() { Decision = Acceptance.Waiting, Flaw = "the run requires manual approval at the site" },
        (_, Verdict.Rejected) => Declined(DeclineCause.Rejected, "the site's reviewer has rejected it"),
        (_, Verdict.Withdrawn) => Declined(DeclineCause.Rejected, "the site's reviewer has withdrawn the approval"),
        _ => new() { Decision = IsReady ? Acceptance.Accepted : Acceptance.Considering },
    };

    /// <exception cref="IOException">The rows that the run uses could not be recorded.</exception>
    public void PrepareUpdate()
    {
        if (!_isClaimRecorded)
        {
            // A concurrent run may have recorded a close condition since the review.
            if (Data is { Rows: { } rows } && Data.Expressions?.Check(rows.Table.Lines, null, records: true) is { } problem)
            {
                throw new IOException(problem);
            }

            Claim?.Record();
            _isClaimRecorded = true;
        }
    }

    /// <summary>Tells the steward what the site's rows call for.</summary>
    public void LogWarnings(ILogger log)
    {
        IEnumerable<string?> warnings = [Data?.Study?.Shortage, .. Data?.Warnings.Describe() ?? []];
        foreach (string warning in warnings.OfType<string>())
        {
            log.Event(LogLevel.Warning, "data", warning);
        }
    }

    public void Dispose()
    {
        Claim?.Dispose();
        Data?.Dispose();
    }

    private static SiteDecision Declined(DeclineCause cause, string flaw) =>
        new() { Decision = Acceptance.Declined, Cause = cause, Flaw = flaw };
}
