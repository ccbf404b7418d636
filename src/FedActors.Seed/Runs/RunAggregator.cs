namespace FedActors.Seed.Runs;

/// <summary>
/// A run's current aggregator. Each step that has rounds starts a new aggregator, which replaces the previous one.
/// </summary>
internal sealed class RunAggregator(LeaderTerm term, Lane lane, RunProgress progress, StallReporter stalls)
{
    private readonly Lock _gate = new();
    private AggregatorHost? _host;
    private AggregatorHostOptions? _options;
    private (RunWish Wish, Steering Quorum) _wanted = (RunWish.Run, Steering.None);
    private int? _turns;

    // The pending store operations of aggregators that have stepped down.
    private Task _work = Task.CompletedTask;

    /// <summary>Returns the base options for an aggregator of this run. Steps add their own observers.</summary>
    public AggregatorHostOptions OptionsFor(FederationOptions rounds, SeedTask task) => new()
    {
        Run = progress.RunId,
        Tree = term.Seed.Tree,
        Federation = rounds,
        Task = task,
        Store = term.Seed.Store,
        Self = term.Seed.Self,
        ModelsKept = term.Seed.Options.ModelsKept,
        UpdateStore = lane.Sessions.Spool,
        StackDirectory = term.Seed.Options.State,
        Links = new TracedLinks(lane.Sessions, progress.Exports),
        Clock = term.Seed.Clock,
        Standstills = term.Seed.State.Standstills,
        OpenBook = term.Seed.OpenBook,
        Identity = term.Seed.Identity,
        Chosen = lane.Choose,
        NameOf = lane.NameOf,
        Stepped = (before, next, step) => lane.Sessions.Steps = new StepChain(before, next, step, lane.Sessions.Steps),
        Fenced = term.Seed.Resign,
    };

    /// <summary>Returns the base options for a computation, whose first query serves as the initial model.</summary>
    /// <param name="source">The source of the queries. Null in a region, whose queries come from the parent.</param>
    public AggregatorHostOptions OptionsFor(FederationOptions rounds, IQuerySource? source, QueryOptions cohort)
    {
        ModelVector first = QueryBlob.Pack(source?.Ask(source.Start())!.Body);
        return OptionsFor(rounds, new SeedTask(first.Shape, () => first, new FedAvg(), Evaluator: null)) with
        {
            Queries = source, Cohort = cohort, FollowUps = new FollowUpLinks(lane.Sessions),
        };
    }

    /// <summary>Starts an aggregator and admits nodes.</summary>
    /// <param name="refuse">
    /// Returns the reason why a node must wait, or null if the node may join. If omitted, all nodes may join.
    /// </param>
    public AggregatorHost Start(AggregatorHostOptions options, Func<PeerIdentity, Refusal?>? refuse = null)
    {
        AggregatorHost? started = null;
        term.WhileLeading(() =>
        {
            _ = StopAsync("the run's next step is starting");
            Action<Instant, RunEvent> watch = stalls.Watch(options.Cohort, options.IsMain);
            started = new AggregatorHost(options with { Observe = options.Observe + watch }, term.Epoch);
            lock (_gate)
            {
                (_host, _options) = (started, options);
                progress.Aggregator = options.IsMain && options.Federation.Run.IsLedByApp ? started.Actor : null;
                Steer(_wanted.Wish, _wanted.Quorum);
            }

            lane.Sessions.Lead(options.Cohort is { } cohort ? TermsOfQueries(TermsOf(started, options), cohort)
                : TermsOf(started, options) with { Refusal = refuse });
            if (lane.Sessions == term.Seed.Router.Queue)
            {
                term.Seed.Router.Announce();
            }
        });
        return started!;
    }

    /// <summary>The number of expected sites that a study has left out. Its rounds do not wait for them.</summary>
    public int LeftOut { get; set; }

    /// <summary>Sets the desired state and the quorum of this aggregator and of later ones.</summary>
    /// <returns>Whether the aggregator leads the run's own rounds, so that it will end the run if asked to stop.</returns>
    public bool Steer(RunWish wish, Steering quorum)
    {
        lock (_gate)
        {
            _wanted = (wish, quorum);
            if (_host is null || !_options!.IsSteered)
            {
                return false;
            }

            if (_options.Cohort is null or { Core: not null })
            {
                // Both numbers are always sent, so that they return to the run's own when a temporary change ends.
                quorum = quorum with { MembersExpected = quorum.MembersExpected - LeftOut };
                RunOptions steered = quorum.ApplyTo(_options.Asking(_options.Federation.Run));
                _host.Actor.Tell(new RunInput.Steer(
                    quorum with { MembersMin = steered.MembersMin, MembersExpected = steered.MembersExpected }, _turns));
            }

            _host.Actor.Tell(new RunInput.SetWish(wish));
            return _options.IsMain;
        }
    }

    /// <summary>Tells the aggregator if the number of sites that can have a turn has changed.</summary>
    public void RefreshTurns(SiteRoster roster)
    {
        int turns = CountTurns(roster);
        lock (_gate)
        {
            if (_turns != turns && _options?.Federation.Run.ShiftMin is not null)
            {
                _turns = turns;
                Steer(_wanted.Wish, _wanted.Quorum);
            }
        }
    }

    /// <summary>Stops the aggregator from sending anything further.</summary>
    /// <returns>A task that completes when the aggregator has no pending store operations.</returns>
    public Task StopAsync(string reason)
    {
        lock (_gate)
        {
            _host?.StepDown(reason);
            (_work, _host) = (Task.WhenAll(_work, _host?.Ended ?? Task.CompletedTask), null);
            return _work;
        }
    }

    /// <summary>A site that has declined the run is owed no turn, and an operator's number of sites is final.</summary>
    private int CountTurns(SiteRoster roster) =>
        (progress.IsQuorumGiven ? progress.Quorum.MembersMin : roster.Valid.Except(progress.Decisions!.Lost).Count()) - LeftOut;

    private static LeaderTerms TermsOfQueries(LeaderTerms terms, QueryOptions cohort) => terms with
    {
        AsksQueries = true,
        MembersMin = cohort.Cohort.Count,
        StalenessMax = 0,
        Welcome = terms.Welcome with { Tensors = [], Design = null },
        Refusal = node => cohort.Admits(node.Client!.Value) ? null : new Refusal(Reasons.NotInCohort,
            $"this site is not included in the analyses of run {terms.Welcome.RunId}; connect "
            + "again.", Retryable: true, RetryAfterMilliseconds: 2000),
    };

    private LeaderTerms TermsOf(AggregatorHost host, AggregatorHostOptions options)
    {
        (FederationOptions federation, SeedTask task, SeedServices seed) = (options.Federation, options.Task, term.Seed);
        (RunOptions rounds, ServerLimits limits) = (federation.Run, seed.Options.Limits);
        return new LeaderTerms
        {
            Aggregator = host.Actor,
            Receipts = host.Receipts,
            FollowUps = options.FollowUps,
            Signalled = options.IsMain && progress.Timeline is { } timeline ? timeline.Hear : null,
            MembersMin = rounds.FirstMembers,
            Description = lane.Announcer.FindDigest,
            Shape = task.Shape,
            Compression = rounds.Local.Compression,
            IsMasked = rounds.Encryption is not null,
            IsAdaptive = rounds.Encryption is null ? rounds.CompressesAutomatically : rounds.AdaptsRing,
            IsEncrypted = rounds.Encryption?.Kind == SecAggKind.Paillier
                || (rounds.Encryption is not null
                    && rounds.Privacy is { AdaptiveClip.Enabled: true } or { Noise: NoiseKind.Skellam }),
            StalenessMax = rounds.LatenessMax,
            Welcome = new WelcomeTerms
            {
                Version = ProtocolVersion.Current,
                Client = default,
                Incarnation = default,
                Epoch = term.Epoch,
                RunId = rounds.RunId,
                Tensors = [],
                Seeds = [seed.Address, .. seed.Options.Seeds.Where(other => other != seed.Address)],
                Rest = task.Rest,
                Kept = task.Kept,
                Design = federation.DrawsUpdates ? null : federation.Model.Design,
                HeartbeatMilliseconds = (int)federation.Clients.HeartbeatInterval.TotalMilliseconds,
                UploadBytesMax = limits.UploadBytesMax,
                ChunkBytesMax = limits.ChunkBytesMax,
                EnclosedBytesMax = limits.EnclosedBytesMax,
                UpdateDtype = rounds.Local.Compression.PlainValues == ValueCode.Float16 ? "float16" : "float32",
            }.Describing(task.Shape, task.Strategy),
        };
    }
}
