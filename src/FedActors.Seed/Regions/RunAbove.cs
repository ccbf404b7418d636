using FedActors.Actors;

namespace FedActors.Seed.Regions;

/// <summary>
/// The federation above a region, as its seeds see it: which run is led there, and the way to take part in it. Whichever seed leads the region takes part for it.
/// </summary>
internal sealed class RunAbove(SeedOptions options, SiteKit kit, ILogger log, StopRequest stop) : IDisposable
{
    private static readonly TimeSpan AskAgain = TimeSpan.FromMilliseconds(500);

    // A region has no table of its own: its centres read theirs as the run above says.
    private static readonly byte[] NoTable = "null"u8.ToArray();

    private volatile Trouble? _trouble;
    private volatile bool _hasWarnedOfCohort;
    private volatile string? _withoutSchema;
    private volatile Alarm.PassedOver? _passedOver;
    private volatile IReadOnlyList<string> _seeds = options.Upstream;
    private SeedClient? _asked;

    private readonly PeerTransport _transport = new(new SiteCredentials(kit), proxy: SeedProxy.Of("environment", Environment.GetEnvironmentVariable));

    /// <summary>The https address of a seed there.</summary>
    public string Address => options.Upstream[0];

    /// <summary>The region's name as a site there.</summary>
    public string Name => kit.Identity.Name;

    /// <summary>What an operator of the region should look at.</summary>
    public IEnumerable<Alarm> Alarms(DateTimeOffset now)
    {
        if (_withoutSchema is { } run)
        {
            yield return new Alarm.NoSchema(run);
        }

        if (_passedOver is { } passed)
        {
            yield return passed;
        }

        if (_trouble is { } away)
        {
            yield return new Alarm.AboveLost(Address, away.Reason, away.Since);
        }

        foreach (string warning in kit.Warnings(now))
        {
            yield return new Alarm.Kit(warning);
        }
    }

    /// <summary>All seeds there that are known, those of the settings first.</summary>
    public IReadOnlyList<string> Seeds => _seeds;

    /// <summary>The session with the run above has news.</summary>
    public void Hear(LinkEvent happened)
    {
        _trouble = happened switch
        {
            LinkEvent.Connected or LinkEvent.Refused { Refusal.Reason: Reasons.RunEnded } => null,
            LinkEvent.Lost lost => _trouble ?? new Trouble(lost.Reason, TimeProvider.System.GetUtcNow()),
            LinkEvent.Failed failed => new Trouble(failed.Reason, _trouble?.Since ?? TimeProvider.System.GetUtcNow()),
            _ => _trouble,
        };
        if (happened is LinkEvent.Connected { Terms.Seeds: var learnt })
        {
            _seeds = [.. options.Upstream, .. learnt.Where(seed => !options.Upstream.Contains(seed) && SeedRoute.Parse(seed) is not null)];
        }
    }

    /// <summary>The region's own run has news.</summary>
    public void Hear(RunEvent happened)
    {
        if (!_hasWarnedOfCohort && happened is RunEvent.MemberJoined joined && RegionCentres.LeftOut(options, joined.Members) is { } warning)
        {
            _hasWarnedOfCohort = true;
            log.Event(LogLevel.Warning, "region-cohort", warning);
        }
    }

    /// <summary>The region stays out of that run: <see cref="NextAsync"/> waits for another.</summary>
    public void PassOver(string run, string reason)
    {
        (_passedOver, _withoutSchema, _trouble) = (new Alarm.PassedOver(run, reason), null, null);
        log.Event(LogLevel.Warning, "passed-over", $"run {run} is passed over: {reason}", ("run", run), ("reason", reason));
    }

    /// <summary>What the run above wants of the region next, as soon as one is led there.</summary>
    /// <param name="last">The run that the region has led last: that it is over is news, too. Null where that is known.</param>
    /// <param name="waits">Told what is waited for, as a clause.</param>
    public async Task<RunBrief> NextAsync(string? last, Action<string> waits, CancellationToken cancellation)
    {
        (int known, byte[]? telling, _asked) = (-1, null, null);
        while (true)
        {
            if (await TryAskAsync(telling, telling is null ? known : -1, waits, cancellation) is not { } brief)
            {
                (known, telling) = (-1, null);
                continue;
            }

            bool isStudy = brief.Description?.Study is not null;
            (known, telling) = (brief.Version, brief.Stage switch
            {
                RunStage.Describe when !isStudy => NoTable,
                RunStage.Judge when known != brief.Version => JsonSerializer.SerializeToUtf8Bytes(new JudgedModel(0, 0), AgreementJson.Default.JudgedModel),
                _ => null,
            });
            if (_passedOver is { } passed && brief.Run == passed.Run && !IsOver(brief))
            {
                waits($"run {brief.Run} is passed over, and the next one has not begun");
                telling = isStudy && brief.Stage != RunStage.Compute ? await DeclineLaterAsync(passed, cancellation) : telling;
                continue;
            }

            _passedOver = null;
            bool isLeftOut = brief.Sites?.Contains(Name) == false;
            if (brief.Stage == RunStage.Train || (IsOver(brief) ? brief.Run == last : isStudy && !isLeftOut))
            {
                return brief;
            }

            waits(isLeftOut ? $"run {brief.Run} has begun without this region" : brief.Detail ?? $"{Address} leads no run for it yet");
        }
    }

    /// <summary>Tells the run above something, or waits for a brief that is newer than the known one.</summary>
    /// <returns>Null, after a pause, if no seed there has answered.</returns>
    public async Task<RunBrief?> TryAskAsync(byte[]? telling, int known, Action<string>? waits, CancellationToken cancellation)
    {
        try
        {
            _asked ??= new SeedClient(_transport, _seeds);
            return await _asked.BriefAsync(telling, known, AgreementJson.Default.RunBrief, cancellation);
        }
        catch (Exception error) when (error is ProblemException or NoSeedException or OperationCanceledException && !cancellation.IsCancellationRequested)
        {
            Problem? problem = (error as ProblemException)?.Problem;
            _asked = problem?.Leader is { } leader ? new SeedClient(_transport, [leader, .. _seeds]) : _asked;
            waits?.Invoke(problem?.Reason == Reasons.NotFound ? $"the seeds at {Address} are of an earlier release, which has no regions" : error.Message);
            await Task.Delay(AskAgain, cancellation);
            return null;
        }
    }

    /// <summary>A decision is answered at once and has to be repeated, so this pauses first.</summary>
    private static async Task<byte[]> DeclineLaterAsync(Alarm.PassedOver passed, CancellationToken cancellation)
    {
        await Task.Delay(AskAgain, cancellation);
        var decision = new SiteDecision { Decision = Acceptance.Declined, Run = passed.Run, Flaw = passed.Reason };
        return JsonSerializer.SerializeToUtf8Bytes(decision, AgreementJson.Default.SiteDecision);
    }

    /// <summary>Whether the run that the region has led last went on above, and is over.</summary>
    /// <param name="brief">What is wanted there now.</param>
    public async Task<bool> HasEndedAsync(LastRun last, RunBrief brief, CancellationToken cancellation)
    {
        if (brief.Run == last.Run.Name)
        {
            return IsOver(brief);
        }

        while (true)
        {
            try
            {
                ModelPlace place = await new SeedClient(_transport, _seeds).ModelAsync(last.Run.Name, cancellation: cancellation);
                return (place.LastRound ?? place.Round) > last.Rounds;
            }
            catch (ProblemException error) when (!error.Problem.Retryable)
            {
                // It is not known there: this federation was no region then.
                return false;
            }
            catch (Exception error) when (error is ProblemException or NoSeedException or OperationCanceledException && !cancellation.IsCancellationRequested)
            {
                await Task.Delay(AskAgain, cancellation);
            }
        }
    }

    private static bool IsOver(RunBrief brief) => brief.Stage is RunStage.Ended or RunStage.Judge or RunStage.AddScores;

    /// <summary>The region's run: its name, model, strategy, compression and how rows are read come from above, the rest from the region's own file.</summary>
    /// <exception cref="MalformedInputException">The file does not go with that run; the message says what to change.</exception>
    public FederationOptions OptionsOf(RunBrief brief)
    {
        FederationOptions own = SettingsAbove.Apply(brief.Settings ?? new Dictionary<string, string>(), options.Federation);
        if (own.Study is not null)
        {
            throw new MalformedInputException("the region's file", "it has analyses, and the run above trains a model. Give the region's seeds the file of that run.");
        }

        if (own.Run.Privacy is not null)
        {
            throw new MalformedInputException("privacy.mechanism", "the run above promises privacy, which a region cannot promise its own centres. Have them take part there themselves.");
        }

        _withoutSchema = null;
        if (RegionCentres.ForCentres(brief, own) is { IsRefused: true, Detail: { } detail })
        {
            _withoutSchema = brief.Run;
            log.Event(LogLevel.Warning, "columns", detail);
        }

        return own with
        {
            Name = brief.Run,
            Run = RegionOptions.Of(own.Run) with { RunId = brief.Run, RoundsMax = brief.Rounds ?? own.Run.RoundsMax },
            Model = brief.Model?.Over(own.Model) ?? own.Model,
            Data = own.Data with { AgreedSchema = brief.Schema, Request = brief.Description?.Data ?? own.Data.Request },
        };
    }

    /// <summary>Where the region's client is started; set when the seed's membership exists.</summary>
    public ActorTree Tree { get; set; } = null!;

    /// <summary>Takes part in the run above.</summary>
    /// <param name="run">The region's run, which has its name.</param>
    /// <param name="aggregator">Leads the region's run.</param>
    /// <param name="bridge">Where that and the run above meet.</param>
    /// <param name="misfit">Told why, where the model above turns out not to be the region's.</param>
    /// <param name="queries">What the region answers in a run of analyses; null for training.</param>
    public RegionLink Join(
        FederationOptions run, SeedTask task, IInbox<RunInput> aggregator, RegionBridge bridge, Action<string> misfit, QuerySite? queries = null) =>
        new(this, options, run, task, kit, _transport, aggregator, bridge, misfit, queries, log, stop);

    public void Dispose() => _transport.Dispose();

    private sealed record Trouble(string Reason, DateTimeOffset Since);
}
