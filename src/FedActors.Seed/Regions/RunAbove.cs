using FedActors.Actors;

namespace FedActors.Seed.Regions;

/// <summary>
/// A region's view of its parent federation: which run is active there, and how to join that run. The region's current leader
/// takes part on the region's behalf.
/// </summary>
internal sealed class RunAbove(SeedOptions options, SiteKit kit, ILogger log, StopRequest stop) : IDisposable
{
    private static readonly TimeSpan AskAgain = TimeSpan.FromMilliseconds(500);

    // A region has no table of its own. Its sites read their tables with the parent run's schema.
    private static readonly byte[] NoTable = "null"u8.ToArray();

    private volatile Trouble? _trouble;
    private volatile bool _hasWarnedOfCohort;
    private volatile string? _withoutSchema;
    private volatile Alarm.PassedOver? _passedOver;
    private volatile IReadOnlyList<string> _seeds = options.Upstream;
    private SeedClient? _asked;

    private readonly PeerTransport _transport =
        new(new SiteCredentials(kit), proxy: SeedProxy.Of("environment", Environment.GetEnvironmentVariable))
        {
            IngressSeen = text => log.Event(LogLevel.Information, "ingress", text),
        };

    /// <summary>The https address of a parent seed node.</summary>
    public string Address => options.Upstream[0];

    /// <summary>The region's site name in the parent federation.</summary>
    public string Name => kit.Identity.Name;

    /// <summary>Returns the conditions that need the attention of the region's operator.</summary>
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

    /// <summary>All known parent seed nodes, configured ones first.</summary>
    public IReadOnlyList<string> Seeds => _seeds;

    public SeedClient Client => new(_transport, _seeds);

    public ModelsAbove Models => LazyInitializer.EnsureInitialized(
        ref field, () => new(() => Client, Path.Combine(options.State, "final-models"), stop.Token));

    /// <summary>Processes an event of the link to the parent run.</summary>
    public void Hear(LinkEvent happened)
    {
        _trouble = happened switch
        {
            LinkEvent.Connected or LinkEvent.Heard or LinkEvent.Refused { Refusal.Reason: Reasons.RunEnded } => null,
            LinkEvent.Silent => _trouble ?? new Trouble("it does not answer", TimeProvider.System.GetUtcNow()),
            LinkEvent.Lost lost => _trouble ?? new Trouble(lost.Reason, TimeProvider.System.GetUtcNow()),
            LinkEvent.Failed failed => new Trouble(failed.Reason, _trouble?.Since ?? TimeProvider.System.GetUtcNow()),
            _ => _trouble,
        };
        if (happened is LinkEvent.Connected { Terms.Seeds: var learnt })
        {
            _seeds = [.. options.Upstream,
                .. learnt.Where(seed => !options.Upstream.Contains(seed) && SeedUri.Parse(seed) is not null)];
        }
    }

    /// <summary>Processes an event of the region's own run.</summary>
    public void Hear(RunEvent happened)
    {
        if (!_hasWarnedOfCohort && happened is RunEvent.MemberJoined joined && RegionCentres.LeftOut(options, joined.Members) is { } warning)
        {
            _hasWarnedOfCohort = true;
            log.Event(LogLevel.Warning, "region-cohort", warning);
        }
    }

    /// <summary>Skips the given run. <see cref="NextAsync"/> then waits for a different run.</summary>
    public void PassOver(string run, string reason)
    {
        (_passedOver, _withoutSchema, _trouble) = (new Alarm.PassedOver(run, reason), null, null);
        log.Event(LogLevel.Warning, "passed-over", $"skipping run {run}: {reason}", ("run", run), ("reason", reason));
    }

    /// <summary>Waits for the next parent run that the region has to act on, and returns that run's announcement.</summary>
    /// <param name="last">
    /// The name of the region's last run; this method also returns when that run ends. Null if that run is already known to
    /// have ended.
    /// </param>
    /// <param name="waits">Receives the reason for waiting, as a clause.</param>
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

            if (!IsOver(brief) && brief.Description is { Signed: { } signed, Run: var run }
                && SignedRequest.Verify(signed) is not { Terms.IsOptional: true })
            {
                if (_passedOver?.Run != run)
                {
                    PassOver(run, "a region cannot pass a project on to its sites for approval. Connect those sites to the "
                        + "parent directly, or leave the region out of the project");
                }

                waits($"this region skips run {run}, and the next run has not begun");
                telling = await DeclineLaterAsync(_passedOver!, DeclineCause.Policy, cancellation);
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
                waits($"this region skips run {brief.Run}, and the next run has not begun");
                telling = isStudy && brief.Stage != RunStage.Compute
                    ? await DeclineLaterAsync(passed, null, cancellation) : telling;
                continue;
            }

            _passedOver = null;
            bool isLeftOut = brief.Sites?.Contains(Name) == false;
            if (brief.Stage == RunStage.Train || (IsOver(brief) ? brief.Run == last : isStudy && !isLeftOut))
            {
                return brief;
            }

            waits(isLeftOut ? $"run {brief.Run} has begun without this region" : brief.Detail ??
                $"{Address} has no run for this region yet");
        }
    }

    /// <summary>
    /// Sends a message to the parent run, or waits for a run announcement that is newer than the known version.
    /// </summary>
    /// <returns>The parent's run announcement, or null after a delay if no parent seed node responded.</returns>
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
            waits?.Invoke(problem?.Reason == Reasons.NotFound ? $"the seed nodes at {Address} run an earlier release that does "
                + "not support regions" : error.Message);
            await Task.Delay(AskAgain, cancellation);
            return null;
        }
    }

    /// <summary>
    /// Declines the run after a short delay. The region resends its decision after every reply from the parent, which replies
    /// immediately, so the delay prevents a busy loop.
    /// </summary>
    private static async Task<byte[]> DeclineLaterAsync(
        Alarm.PassedOver passed, DeclineCause? cause, CancellationToken cancellation)
    {
        await Task.Delay(AskAgain, cancellation);
        var decision = new SiteDecision { Decision = Acceptance.Declined, Run = passed.Run, Flaw = passed.Reason, Cause = cause };
        return JsonSerializer.SerializeToUtf8Bytes(decision, AgreementJson.Default.SiteDecision);
    }

    /// <summary>Whether the region's last run was part of a parent run that has now ended.</summary>
    /// <param name="brief">The parent's description of its current run and step.</param>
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
                ModelPlace place = await Client.ModelAsync(last.Run.Name, cancellation: cancellation);
                return (place.LastRound ?? place.Round) > last.Rounds;
            }
            catch (ProblemException error) when (!error.Problem.Retryable)
            {
                // The parent does not know this run, so this federation ran it on its own, before becoming a region.
                return false;
            }
            catch (Exception error) when (error is ProblemException or NoSeedException or OperationCanceledException && !cancellation.IsCancellationRequested)
            {
                await Task.Delay(AskAgain, cancellation);
            }
        }
    }

    private static bool IsOver(RunBrief brief) => brief.Stage is RunStage.Ended or RunStage.Judge or RunStage.AddScores;

    /// <summary>
    /// Returns the options of the region's run. The name, model, strategy, compression and schema come from the parent; the
    /// rest comes from the region's configuration file.
    /// </summary>
    /// <exception cref="MalformedInputException">The region's configuration file is incompatible with the parent run.</exception>
    public FederationOptions OptionsOf(RunBrief brief)
    {
        // The region's file cannot know the inputs of a script that the run brings.
        FederationOptions own = brief.Description?.Method is not { Code.Archive: not null } brought ? options.Federation
            : options.Federation with { Model = ScriptInputs.Over(brought.Script, options.Federation.Model) };
        own = SettingsAbove.Apply(brief.Settings ?? new Dictionary<string, string>(), own);
        if (own is StudyOptions)
        {
            throw new MalformedInputException("the region's file", "the file defines analyses, but the parent run trains a "
                + "model. Start the region's seed nodes with the parent's run file.");
        }

        if (own.Run.Privacy is not null)
        {
            throw new MalformedInputException("privacy.mechanism", "the parent run uses differential privacy, which a region "
                + "cannot guarantee to its own sites. Connect the sites to the parent directly.");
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
            Run = RegionOptions.Of(own.Run) with
            {
                RunId = brief.Run,
                RoundsMax = brief.Rounds ?? own.Run.RoundsMax,
                // The region's sites approve the tasks that the parent will choose.
                Local = brief.Description?.Method is not { Automatic: not null } method ? own.Run.Local
                    : own.Run.Local with { Automatic = method.Automatic, Epochs = method.Epochs, BatchSize = method.BatchSize },
            },
            Model = (brief.Model?.Over(own.Model) ?? own.Model) with { Code = brief.Description?.Method.Code },
            Data = own.Data with { AgreedSchema = brief.Schema, Request = brief.Description?.Data ?? own.Data.Request },
        };
    }

    /// <summary>
    /// The actor tree that hosts the region's client actor. It is set once the seed node's cluster membership exists.
    /// </summary>
    public ActorTree Tree { get; set; } = null!;

    /// <summary>Joins the parent run.</summary>
    /// <param name="run">The region's run, which has the parent run's name.</param>
    /// <param name="aggregator">The aggregator of the region's run.</param>
    /// <param name="bridge">Connects the region's aggregator with its client in the parent run.</param>
    /// <param name="misfit">Receives the reason if the parent's model does not match the region's.</param>
    /// <param name="queries">Answers queries in an analysis run; null for training.</param>
    public RegionLink Join(
        FederationOptions run, SeedTask task, IInbox<RunInput> aggregator, RegionBridge bridge, Action<string> misfit, QuerySite? queries = null) =>
        new(this, options, run, task, kit, _transport, aggregator, bridge, misfit, queries, log, stop);

    public void Dispose() => _transport.Dispose();

    private sealed record Trouble(string Reason, DateTimeOffset Since);
}
