using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using FedActors.Core.Projects;

namespace FedActors.Sites.Exit;

/// <summary>
/// The only path from a node to the seed nodes. It discloses nothing about the site's data until the site has accepted the run,
/// applies the policy and the disclosure threshold, and logs each disclosure before sending it. Each session goes through an
/// <see cref="ExitSession"/>. There is one instance for the run queue and one for each concurrent run, and all instances write
/// to the same log.
/// </summary>
/// <param name="lane">The name of the concurrent run; empty for the run queue.</param>
internal sealed class SiteExit(
    PeerTransport transport, IReadOnlyList<string> seeds, SiteLog record, ILogger log, TimeProvider time, string lane = "")
{
    private static readonly TimeSpan LogAgain = TimeSpan.FromSeconds(30);

    private readonly SeedClient _seeds = new(transport, seeds) { Lane = lane };
    private volatile ConcurrentDictionary<string, JsonElement> _firstSteps = [];
    private (string? Text, long At) _trouble;
    private (string Run, SiteDecision Decision)? _told;
    private (string Run, string Json)? _offered;
    private volatile string? _describedRun;

    /// <summary>Creates the instance for a concurrent run. The new instance contacts the current leader first.</summary>
    public SiteExit ForLane(string run, ILogger runLog)
    {
        Uri[] known = _seeds.Leader is { } leader ? [.. _seeds.Seeds.Prepend(leader).Distinct()] : [.. _seeds.Seeds];
        return new(transport, [.. known.Select(seed => seed.Text())], record, runLog, time, run)
        {
            FirstStep = _firstSteps.TryRemove(run, out JsonElement step) ? step : null,
        };
    }

    /// <param name="sum">Describes the session's updates if they are sums of statistics; null for training.</param>
    /// <param name="examples">The number of rows that the site trains on.</param>
    public ExitSession Open(
        NodeLinkOptions options, RunGate gate, DataSetRules rules, long examples, SumRelease? sum, Action<LinkEvent> observe) =>
        new(new NodeLink(options with { Seeds = seeds, Gate = gate, Lane = lane }, transport, observe), gate,
            MetricsOf(gate.Part, rules).For(sum is { Kind: ScoresKind } ? long.MaxValue : examples), sum, this, time);

    /// <summary>The run's first <c>RunBrief</c>, if it came with the list of runs.</summary>
    public JsonElement? FirstStep { get; private init; }

    /// <summary>Raised if the site's log cannot be written, so that no data may be sent.</summary>
    public event Action<Exception>? WriteFailed;

    public bool IsConcurrent => lane.Length > 0;

    /// <summary>
    /// A value that changes whenever the leader becomes unreachable or is replaced. After such a change, the leader may be
    /// running a different release.
    /// </summary>
    public (int Misses, Uri? Leader) SeedsSeen => (transport.Contact.Misses, _seeds.Leader);

    /// <summary>Requests the list of concurrent runs.</summary>
    /// <param name="known">
    /// The list version from the last response, or -1 if there was none. If a version is given, the seed node waits briefly for
    /// the list to change.
    /// </param>
    /// <exception cref="NoSeedException">No seed node responded.</exception>
    /// <exception cref="ProblemException">A seed node refused the request.</exception>
    public async Task<ConcurrentRunList> ConcurrentRunsAsync(int known, CancellationToken cancellation)
    {
        ConcurrentRunList list = await _seeds.ConcurrentRunsAsync(known, cancellation);
        _firstSteps = new(list.Briefs?.ToArray() ?? []);
        if (known >= 0 && list.Version != known)
        {
            transport.Contact.News.Raise();
        }

        return list;
    }

    /// <inheritdoc cref="CodeFetch.Get" path="/exception"/>
    public Task FetchCodeAsync(Sha256Digest digest, string path, CancellationToken cancellation) =>
        FetchAsync(() => _seeds.DownloadAsync(digest, path, CodeArchive.BytesMax, cancellation));

    /// <summary>Downloads a run's initial model with the tensors that the run does not train.</summary>
    public Task FetchFirstModelAsync(string run, string path, CancellationToken cancellation) => FetchAsync(async () =>
    {
        ModelPlace place = await _seeds.ModelAsync(run, round: 0, cancellation: cancellation);
        await _seeds.ExportAsync(place with { Digest = place.Whole ?? place.Digest }, path, cancellation);
    });

    /// <summary>Logs that the site asks for a run's final model. Returns false if it may not ask.</summary>
    public bool RecordModelRequest(ModelRecord model) => Record(
        new(time.GetUtcNow(), SiteLogEvent.Release, "message", "asked the seed nodes for the run's final model")
        {
            Run = model.Run, DataSet = model.Data?.Set ?? SiteRequest.DefaultDataSet,
        });

    /// <inheritdoc cref="SeedClient.FetchFinalModelAsync" path="/exception"/>
    public Task FetchFinalModelAsync(ModelRecord model, string path, ModelSpace space, CancellationToken cancellation) =>
        _seeds.FetchFinalModelAsync(model.Run, model.Analysis, path, cancellation, space.RequireRoom);

    /// <summary>Sends the site's decisions on changes of sites. They are in its log already, and depend on no data.</summary>
    public Task SendStatementAsync(SignedStatement signed, CancellationToken cancellation) => _seeds.PutStatementAsync(
        JsonSerializer.SerializeToUtf8Bytes(new StatementUpload(signed.Text), AgreementJson.Default.StatementUpload),
        AgreementJson.Default.StatementReceipt, cancellation);

    /// <summary>Sends a report that <see cref="MachineRelease"/> has filtered and logged.</summary>
    public Task SendMachineAsync(MachineReport report, CancellationToken cancellation) =>
        _seeds.ReportMachineAsync(report, cancellation);

    /// <summary>Requests the projects that include this site. The request carries no data.</summary>
    public Task<IReadOnlyList<Project>> ProjectsAsync(CancellationToken cancellation) => _seeds.ProjectsAsync(cancellation);

    /// <summary>
    /// Requests the current step of the run (<c>RunBrief</c>) from the leader. Returns null if no seed node responds.
    /// </summary>
    /// <param name="known">The version of the last response; -1 for none.</param>
    /// <exception cref="ProblemException">
    /// The seed nodes refuse this node, or their release does not support <c>RunBrief</c> requests.
    /// </exception>
    public Task<RunBrief?> AskAsync(int known, CancellationToken cancellation) => BriefAsync(null, known, cancellation);

    /// <summary>Sends the site's decision on a run that it has not joined yet, and returns the run's next step.</summary>
    public Task<RunBrief?> TellAsync(SiteDecision decision, SiteRun? part, CancellationToken cancellation)
    {
        var told = new SiteDecision
        {
            Decision = decision.Decision, Run = part?.Description?.Run, Flaw = decision.Flaw, Cause = decision.Cause,
            Failure = decision.Failure,
        };
        if (part is not null && told.Flaw is not null && _told != (part.Run, told))
        {
            if (Record(Release(part, "message", $"reported to the seed node why the site is not taking part: {told.Flaw}")))
            {
                _told = (part.Run, told);
            }
            else if (told.Failure is null)
            {
                // The run must not wait for this site. The kind of a failure, such as a full disk, says nothing about rows.
                told = told with { Flaw = "the site cannot log its reason, and therefore withholds it" };
            }
        }

        return BriefAsync(JsonSerializer.SerializeToUtf8Bytes(told, AgreementJson.Default.SiteDecision), -1, cancellation);
    }

    /// <summary>
    /// Sends a description of the site's columns, categories and classes, or a notice that the site withholds them. Returns the
    /// run's next step.
    /// </summary>
    /// <param name="withSums">False if the site has declined to contribute column statistics to this run.</param>
    /// <param name="known">The version of the current step, to wait briefly for the next; -1 not to wait.</param>
    public Task<RunBrief?> DescribeAsync(
        SiteRun part, RunBrief brief, ValueExchange exchange, bool withSums, int known, CancellationToken cancellation)
    {
        if (part is { IsAccepted: true, Description: not null, Data.IsDescribed: false })
        {
            return SendAsync(new SiteDecision { HasOwnData = true }, AgreementJson.Default.SiteDecision, cancellation);
        }

        _describedRun = part.Run;
        part.StudyLevels ??= brief.Levels;
        SiteTable? table = TableRelease.DescribeAndCompare(part, withSums, exchange, brief.Peers);
        if (table is not null && brief.Levels is { } levels)
        {
            table = StudyWords.Withhold(table, levels);
        }

        if (table is null && part is { IsAccepted: true, Description.Validation: not null })
        {
            return SendAsync(
                new SiteDecision { Threshold = part.TotalRowsMin }, AgreementJson.Default.SiteDecision, cancellation);
        }

        SiteLogEntry EntryOf(SiteTable told) =>
            Release(part, "columns", told.Privacy is null
            ? "names and types of columns, categories and classes"
            : "the site's terms, answers and budget; nothing of its rows") with
            {
                Values = JsonSerializer.SerializeToElement(told, AgreementJson.Default.SiteTable),
            };
        bool mayLeave = part.IsAccepted && (table is null || Record(EntryOf(table)));
        return mayLeave
            ? SendAsync(table!, AgreementJson.Default.SiteTable, cancellation, known) : Task.FromResult<RunBrief?>(null);
    }

    /// <summary>Offers the site's new classes and categories as far as its policy allows, and returns the answer.</summary>
    /// <param name="known">The version of the step whose schema lacks the words.</param>
    public Task<RunBrief?> OfferAsync(SiteRun part, WordOffer found, int known, CancellationToken cancellation)
    {
        WordOffer offer = NewWords.Limit(found, part);
        JsonElement values = JsonSerializer.SerializeToElement(offer, AgreementJson.Default.WordOffer);
        SiteLogEntry entry = Release(part, "columns", "classes and categories that the run lacks") with { Values = values };
        if (!part.IsAccepted || (_offered != (part.Run, values.GetRawText()) && !Record(entry)))
        {
            return Task.FromResult<RunBrief?>(null);
        }

        _offered = (part.Run, values.GetRawText());
        return SendAsync(offer, AgreementJson.Default.WordOffer, cancellation, known);
    }

    /// <summary>Prepares the site's contribution to the column statistics, and its entry in the log.</summary>
    public static (NodeTask Task, SumRelease Release) ColumnSums(SiteRun part, SchemaDraft draft)
    {
        bool isMasked = part.Description?.Protection.IsMasked == true;
        var release = new SumRelease("column-sums", "counts, means and standard deviations of the columns", isMasked);
        AddingTrainer trainer = TableRelease.SumColumns(part, draft, values => release.Values = values);
        return (new NodeTask(trainer, trainer.Shape), release);
    }

    /// <summary>Prepares the site's contribution to the masked sum of a run's test scores, and its entry in the log.</summary>
    public static (NodeTask Task, SumRelease Release) TestScores(SiteRun part, SiteScores scores, bool hasPowers)
    {
        ScoreCounts? counts = scores.Counts;
        string summary = counts is null ? "the metrics that the script computed for the model on the test data"
            : "counts of the model's predictions on the test rows";
        var release = new SumRelease(ScoresKind, summary, needsMasks: true) { Values = counts is null ? null : Readable(counts) };
        AddingTrainer trainer = ScoreRelease.Contribute(part, scores, hasPowers);
        return (new NodeTask(trainer, trainer.Shape), release);
    }

    /// <summary>
    /// Reports that the site has evaluated the run's model, and whether it has scores to contribute to the sum. The scores
    /// themselves are not sent.
    /// </summary>
    public Task<RunBrief?> ReportEvaluatedAsync(SiteRun? part, SiteScores? scores, CancellationToken cancellation)
    {
        bool hasScores = scores is not null && part is { IsAccepted: true }
            && Record(Release(part, "message", "reported to the seed node that the site has test scores for the masked sum"
                + (part.Description is { Protection.IsMasked: false } ? ", and whether its test rows reach the threshold" : "")));
        JudgedModel report = hasScores ? AddChecks(ScoreRelease.Announce(part!, scores!), part!) : new JudgedModel(0, 0);
        return SendAsync(report, AgreementJson.Default.JudgedModel, cancellation);
    }

    /// <summary>Logs the sign of a reversed label, and adds the signs of other units as far as the policy allows.</summary>
    private JudgedModel AddChecks(JudgedModel report, SiteRun part)
    {
        bool isReversed = report.IsReversed
            && Record(Release(part, "message", "reported to the seed node that the model is worse than guessing at this site"));
        report = report with { IsReversed = isReversed };

        // A run that only scores a model agrees on no columns, so the seed node keeps no description.
        bool isKnown = _describedRun == part.Run && part.Description is not { Method.IsEvaluation: true };
        if (isKnown || part.Data?.Rows is null || TableRelease.Describe(part, withSums: false) is not { } table)
        {
            return report;
        }

        JudgedModel described = report with
        {
            Magnitudes = table.ListMagnitudes(), GroupSize = table.GroupSize, HasGroups = table.HoldOut?.HasGroups,
            Confirmations = table.Confirmations, HasCopies = table.HoldOut is { HasCopies: true },
        };
        SiteLogEntry entry = Release(part, "columns", "names and orders of magnitude of the numeric columns") with
        {
            Values = JsonSerializer.SerializeToElement(described, AgreementJson.Default.JudgedModel),
        };
        return Record(entry) ? described : report;
    }

    /// <summary>Reports a model's performance on the site's test rows, as far as the policy allows.</summary>
    /// <param name="metrics">The metrics that are allowed by both the site's policy and the run's settings.</param>
    public async Task ReportAsync(
        SiteRun part, MetricsPolicy metrics, CentreReport found, IReadOnlyList<Uri> known, CancellationToken cancellation)
    {
        CentreReport told = ScoreRelease.Report(found, metrics, SystemRandomness.Instance);
        JsonNode fields = JsonSerializer.SerializeToNode(told with { Scores = null }, AdminJson.Default.CentreReport)!;
        var values = new JsonObject(fields.AsObject().Where(field => field is { Value: not null, Key: not "isEmpty" })
            .Select(field => KeyValuePair.Create(field.Key, (JsonNode?)field.Value!.DeepClone())));
        if (told.Scores?.Open() is { } scores)
        {
            values["scores"] = Readable(scores);
        }

        SiteLogEntry entry = Release(part, "test-figures", $"test results for the model of round {told.Round}") with
        {
            Round = told.Round, Values = ElementOf(values),
        };
        if (!told.IsEmpty && part.IsAccepted && Record(entry))
        {
            await SeedsAt(known).ReportAsync(part.Run, told, cancellation);
        }
    }

    /// <summary>Asks the seed nodes which of a run's models is the exported model.</summary>
    public Task<ModelPlace> ModelAsync(string run, IReadOnlyList<Uri> known, CancellationToken cancellation) =>
        SeedsAt(known).ModelAsync(run, cancellation: cancellation);

    /// <summary>Blocks for a download that a review or a trainer's start needs. Both are synchronous, and are work.</summary>
    public static void Wait(Task download) => download.GetAwaiter().GetResult();

    internal const string ScoresKind = "test-scores";

    internal SiteLogEntry Release(SiteRun part, string kind, string summary) =>
        new(time.GetUtcNow(), SiteLogEvent.Release, kind, summary)
        {
            Run = part.Run, DataSet = part.DataSet,
            Noise = (kind, part.Data?.Private) switch
            {
                _ when SiteLogEntry.IsOfProtocol(kind) => null,
                ("columns", not null) => null,
                (SumRelease.AnswerKind, not null) => ReleaseNoise.Person,
                _ => ReleaseNoise.None,
            },
        };

    /// <summary>
    /// Writes an entry and waits for the disk, or only writes the queued entries if the entry is null. Returns false if the log
    /// cannot be written, in which case nothing may be sent.
    /// </summary>
    internal bool Record(SiteLogEntry? entry, Action? first = null)
    {
        try
        {
            first?.Invoke();
            if (entry is null)
            {
                record.Flush();
            }
            else
            {
                record.Write(entry);
            }

            return true;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            Warn("site-log", $"this site sends no data, because its site log cannot be written: {error.Message}");
            WriteFailed?.Invoke(error);
            return false;
        }
    }

    /// <summary>Queues an entry that does not describe a disclosure. It is written together with the next entry.</summary>
    internal void Note(SiteLogEntry entry) => record.Add(entry);

    /// <summary>Logs a warning. Repeats of the same warning are rate-limited.</summary>
    internal void Warn(string happened, string text)
    {
        lock (_seeds)
        {
            if (text != _trouble.Text || time.GetElapsedTime(_trouble.At) >= LogAgain)
            {
                _trouble = (text, time.GetTimestamp());
                log.Event(LogLevel.Warning, happened, text, ("reason", text));
            }
        }
    }

    internal static JsonElement ElementOf(JsonNode values) => JsonElement.Parse(values.ToJsonString());

    /// <summary>Formats score counts for the log: the derived metrics and the underlying row counts.</summary>
    private static JsonObject Readable(ScoreCounts scores)
    {
        var found = new JsonObject { ["rows"] = scores.Examples, ["figures"] = MetricText.Line(ModelMetrics.Of(scores)) };
        if (scores.Classes == 0)
        {
            found["sumOfFourthPowersOfErrors"] = scores.FourthPowers is { } powers ? WideSum.Value(powers) : null;
            return found;
        }

        long[] sums = scores.Sums.ToArray();
        int cells = scores.Classes * scores.Classes;
        static JsonArray ArrayOf(IEnumerable<long> counts) => [.. counts.Select(count => (JsonNode)count)];
        found["predictionsByTrueClass"] = scores.HasConfusion
            ? new JsonArray([.. sums[..cells].Chunk(scores.Classes).Select(ArrayOf)]) : "withheld";
        found["rowsInProbabilityBins"] = new JsonArray(
            [.. sums.Skip(cells).Take(scores.ScoredClasses * 2 * scores.Bins).Chunk(scores.Bins).Select(bins =>
                ArrayOf(bins.Where(count => count > 0)))]);
        return found;
    }

    private static async Task FetchAsync(Func<Task> download)
    {
        try
        {
            await download();
        }
        catch (Exception error) when (error is ProblemException or NoSeedException or OperationCanceledException)
        {
            throw new IOException(error.Message, error);
        }
    }

    /// <summary>
    /// The noise of a private run covers only the update, so no figure that brought code can choose may go with it.
    /// </summary>
    private static MetricsPolicy MetricsOf(SiteRun? part, DataSetRules rules) =>
        part is { Code: not null, Description.Protection.Privacy: not null }
            ? rules.Metrics.Within(SiteMetrics.None) : rules.Metrics;

    private SeedClient SeedsAt(IReadOnlyList<Uri> known) => new(transport, [.. known.Select(seed => seed.ToString())]);

    private Task<RunBrief?> SendAsync<T>(T value, JsonTypeInfo<T> type, CancellationToken cancellation, int known = -1) =>
        BriefAsync(JsonSerializer.SerializeToUtf8Bytes(value, type), known, cancellation);

    private async Task<RunBrief?> BriefAsync(byte[]? body, int known, CancellationToken cancellation)
    {
        try
        {
            RunBrief brief = await _seeds.BriefAsync(body, known, AgreementJson.Default.RunBrief, cancellation);
            transport.Contact.Answered();
            return brief;
        }
        catch (ProblemException error) when (IsConcurrent && error.Problem.Reason is Reasons.RunEnded or Reasons.UnknownRun)
        {
            return new RunBrief(lane, RunStage.Ended) { Detail = $"the run has ended: {error.Problem.Detail}" };
        }
        catch (Exception) when (cancellation.IsCancellationRequested)
        {
            return null;
        }
        catch (Exception error)
            when (error is ProblemException { Problem.Retryable: true } or NoSeedException or OperationCanceledException
                || (error is ProblemException refused && SeedRoute.IsTemporary(refused.Problem.Reason)))
        {
            if (!IsConcurrent)
            {
                transport.Contact.Missed(null, error.Message);
            }

            Warn("not-connected", error is ProblemException { Problem: { Reason: Reasons.WrongRole, Retryable: false } }
                ? $"{error.Message} {DialFailure.LostCertificate}" : error.Message);
            return null;
        }
    }

    /// <summary>
    /// Records the seed node that accepted this node's session as the leader. That seed node need not be listed in the node's
    /// settings.
    /// </summary>
    internal void WelcomedBy(Uri seed) => _seeds.Leader = seed;
}
