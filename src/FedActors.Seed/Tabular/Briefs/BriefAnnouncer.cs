namespace FedActors.Seed.Tabular.Briefs;

/// <summary>The run's side of the briefs at one address. <see cref="BriefRequests"/> is the nodes' side. Thread-safe.</summary>
internal sealed class BriefAnnouncer : IAnnouncer
{
    public BriefAnnouncer(TimeProvider time)
    {
        Board = new BriefBoard(Gate, time);
        Reports = new SiteReports(Gate, Board, time);
        Values = new ValueRelay(Gate, Board, Reports);
    }

    /// <summary>The refusal for all sessions while the sites describe their tables.</summary>
    public static Refusal ColumnsFirst { get; } = new(
        Reasons.ColumnsFirst, "the sites' columns are still being compared; connect again.", Retryable: true,
        RetryAfterMilliseconds: 300);

    /// <summary>Requests and steps run on different threads, and a brief changes together with its reports.</summary>
    public Lock Gate { get; } = new();

    public BriefBoard Board { get; }

    public SiteReports Reports { get; }

    public ValueRelay Values { get; }

    /// <summary>Null until the run's rounds begin.</summary>
    public INewcomers? Newcomers { get; set; }

    /// <summary>Where to remember what sites tell the run; null before the first run.</summary>
    public SiteNotes? Notes { get; private set; }

    public ChangeSignal Heard { get; } = new();

    public int Waiting => Reports.Waiting;

    /// <inheritdoc cref="OpenAnnouncer"/>
    public static IAnnouncer Open(SessionHub sessions, ILogger log)
    {
        var announcer = new BriefAnnouncer(TimeProvider.System);
        var requests = new BriefRequests(announcer, () => sessions.NotLeading, log, TimeProvider.System);
        (sessions.Tables, sessions.Knocked) = (requests, requests.Knock);
        return announcer;
    }

    public void Begin(StepContext run)
    {
        ColumnTable? settled = StoredTables.LoadSettled(run.Store, run.Name);
        lock (Gate)
        {
            Notes = new SiteNotes(run.Sites.Directory, run.Name, run.Options.Data.Request.Set ?? SiteRequest.DefaultDataSet);
            Newcomers = null;
            Board.Begin(run.Sites.Decisions, settled);
        }
    }

    public void Expect() => Board.Expect();

    public void Announce(Stage? stage)
    {
        RunBrief? brief = stage is null ? null : BriefFormat.Write(stage);
        lock (Gate)
        {
            if (stage is Stage.Ended or TableStage.Evaluating)
            {
                Reports.ForgetEvaluations();
            }

            if (stage is TableStage.Describing describing)
            {
                Reports.ForgetTables(keepsMisfits: describing.IsAgain);
                Values.Forget();
            }

            Board.Post(brief);
        }
    }

    /// <remarks>The description of a study depends on its sites, so the study's first step sends it instead.</remarks>
    public void Describe(FederationOptions options)
    {
        if (options is TrainingOptions)
        {
            Board.Describe(RunDescription.Of(options));
        }
    }

    public Sha256Digest? FindDigest() => Board.DescriptionDigest;

    public bool Follows(ClientId node) => Reports.IsAsking(node);

    public bool HasEvaluated(ClientId node) => Reports.HasJudged(node);
}

/// <summary>What the federation remembers of a site's part in a run on one data set.</summary>
internal sealed class SiteNotes(SiteDirectory directory, string run, string dataSet)
{
    public void NoteColumns(string site, SiteTable table) =>
        directory.Learn(site, dataSet, table.Columns.Select(column => column.Name).Append(table.Label));

    /// <summary>Called with a site that has accepted the run, and whose node should now have a record of it.</summary>
    public void NoteRun(string site) => directory.NoteRun(site, dataSet, run);

    /// <inheritdoc cref="RunBrief.LastRun"/>
    public string? FindLastRun(string site) => directory.FindLastRun(site, dataSet);
}
