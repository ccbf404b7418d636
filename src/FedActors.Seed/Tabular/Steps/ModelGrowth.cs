namespace FedActors.Seed.Tabular.Steps;

/// <summary>
/// Takes newcomers' classes and categories into a training run, between two aggregators. A node repeats its offer until the
/// schema has its words or they are refused, so offers need not survive a failover.
/// </summary>
internal sealed class ModelGrowth(StepContext run, RunTables tables) : INewcomers
{
    // A node that matches columns by position never asks for the schema. It must get far enough to see the other tensors.
    private const int TurnedAwayMax = 3;

    private static readonly Refusal Grown = BriefAnnouncer.ColumnsFirst with
    {
        Detail = "the model has gained classes or categories; connect again.",
    };

    private readonly Lock _gate = new();
    private readonly ChangeSignal _offered = new();
    private readonly SortedDictionary<ClientId, (string Site, WordOffer Offer)> _offers = [];
    private readonly Dictionary<string, GrowthVerdict> _refused =
        RefusedWords.Load(run.Store, run.Name).ToDictionary(verdict => verdict.Refusal!.Site);

    // The width of the schema that each site was last sent, and how often it has come with another since.
    private readonly Dictionary<string, (int Width, int TurnedAway)> _briefed = [];
    private volatile RoundRecord? _last = StoredEnds.LastOf(run.Store, run.Name);
    private bool _hasUnsavedRefusals;

    /// <summary>The run's options with the schema in force.</summary>
    public FederationOptions Options => StoredColumns.Grow(tables.AgreedOptions, Added);

    public Stage Stage => tables.Columns is { } columns
        ? new TableStage.TrainingOnColumns(tables.AgreedOptions, columns, Added) : new Stage.Training(run.Options);

    private IReadOnlyList<AddedWord>? Added => _last?.Added;

    public void Follow(RoundRecord committed) => _last = committed;

    public void Hear(PeerIdentity node, WordOffer offer)
    {
        lock (_gate)
        {
            _offers.Remove(node.Client!.Value);
            if (Decide(node.Name, offer).Count > 0)
            {
                _offers[node.Client.Value] = (node.Name, offer);
            }
        }

        _offered.Raise();
    }

    public RunBrief Brief(string site, RunBrief brief)
    {
        if (brief is not { Stage: RunStage.Train, Schema: { IsPart: false } schema })
        {
            return brief;
        }

        lock (_gate)
        {
            _briefed[site] = (MeasureWidth(schema), 0);
            return brief with { TakesWords = true, WordRefusal = _refused.GetValueOrDefault(site)?.Explain() };
        }
    }

    /// <summary>Sends a node back for the schema if it may have missed a growth.</summary>
    public Refusal? RefuseOutdated(PeerIdentity node)
    {
        lock (_gate)
        {
            bool wasBriefed = _briefed.TryGetValue(node.Name, out (int Width, int TurnedAway) sent);
            if ((!wasBriefed && Added is null) || sent.TurnedAway >= TurnedAwayMax
                || sent.Width == MeasureWidth(Options.Data.SchemaInForce!))
            {
                return null;
            }

            _briefed[node.Name] = (sent.Width, sent.TurnedAway + 1);
            return Grown;
        }
    }

    /// <summary>Waits for the end of the rounds. Returns null if the aggregator was stopped to grow the model instead.</summary>
    public async Task<RunEnd?> AwaitEndAsync(AggregatorHost host, CancellationToken cancellation)
    {
        while (true)
        {
            Task offered = _offered.Next;
            bool hasEnded = host.Result.IsCompleted;
            SaveRefusals();
            if (hasEnded)
            {
                return await host.Result;
            }

            if (_gate.Read(() => _offers.Count == 0))
            {
                await Task.WhenAny(host.Result, offered).WaitAsync(cancellation);
                continue;
            }

            await run.Rounds.StopAsync("the model is growing");
            if (!host.Result.IsCompleted)
            {
                await GrowAsync(cancellation);
                return null;
            }
        }
    }

    private static int MeasureWidth(Schema schema) => schema.FeatureCount + schema.OutputCount;

    private async Task GrowAsync(CancellationToken cancellation)
    {
        ClientId[] connected = [.. run.Sites.InSession];
        _last = run.Lease.OpenJournal().Last(run.Name);
        (ClientId newcomer, IReadOnlyList<NewWord> words) = TakeOffer();
        if (words.Count == 0)
        {
            return;
        }

        if (_last is null)
        {
            // Until a round is committed, the run simply begins with another schema.
            tables.Columns =
                tables.Columns! with { Schema = tables.Columns.Schema!.Append([.. words.Select(word => word.AddIn(0))]) };
        }
        else if (GrowthRound.Commit(run, Options, _last, words, [.. connected, newcomer]) is { } record)
        {
            _last = record;
            run.Progress.Rounds.Follow(record);
        }
        else
        {
            await run.Lease.ResignAsync("the store refused the grown model, because another seed node leads");
            await Task.Delay(Timeout.Infinite, cancellation);
        }

        AgreedShapes.Forget(run.Store, run.Plan.Options);
        run.Sites.CloseSessions(Grown, Lane.NotYet("the model is growing"));
        run.Log.Event(LogLevel.Information, "model-grown",
            $"the model gains {SchemaMerge.Names(words.Select(word => $"{word}"))} in round {_last?.Round.Value ?? 0}",
            ("run", run.Name), ("round", _last?.Round.Value ?? 0), ("words", words.Count));
    }

    /// <summary>Decides on an offer again, because rounds and other sites' words may have been committed since.</summary>
    private (ClientId Site, IReadOnlyList<NewWord> Words) TakeOffer()
    {
        lock (_gate)
        {
            if (_offers.Count == 0)
            {
                return (default, []);
            }

            (ClientId number, (string site, WordOffer offer)) = _offers.First();
            _offers.Remove(number);
            return (number, Decide(site, offer));
        }
    }

    /// <summary>Returns the words to add, and notes or withdraws the site's refusal. The caller holds the lock.</summary>
    private IReadOnlyList<NewWord> Decide(string site, WordOffer offer)
    {
        if (Options is not { Data.SchemaInForce: { } schema } options)
        {
            return [];
        }

        GrowthVerdict verdict = new GrowthRules(options, schema, _last).Decide(site, offer);
        _refused.Remove(site, out GrowthVerdict? earlier);
        bool isNews = (verdict.Refusal, verdict.Question) != (earlier?.Refusal, earlier?.Question)
            || !(verdict.ForRestart ?? []).SequenceEqual(earlier?.ForRestart ?? []);
        _hasUnsavedRefusals |= isNews;
        if (verdict.Explain() is { } refusal)
        {
            _refused[site] = verdict;
            run.Log.Event(isNews ? LogLevel.Warning : LogLevel.Debug, "columns", refusal, ("run", run.Name), ("node", site));
        }

        return verdict.Accepted;
    }

    private void SaveRefusals()
    {
        GrowthVerdict[] refused;
        lock (_gate)
        {
            if (!_hasUnsavedRefusals)
            {
                return;
            }

            refused = [.. _refused.Values.OrderBy(verdict => verdict.Refusal!.Site, StringComparer.Ordinal)];
            _hasUnsavedRefusals = false;
        }

        AgreedShapes.Forget(run.Store, run.Plan.Options);
        RefusedWords.Save(run.Store, run.Name, refused);
    }
}
