namespace FedActors.Seed.Tabular.Parents;

/// <summary>Reads and answers a parent federation's briefs for a region, as a node's guard does for a site.</summary>
/// <param name="file">The run settings in the region's own file.</param>
internal sealed class ParentBriefs(RunAbove above, FederationOptions file, ILogger log)
{
    private static readonly TimeSpan AskAgain = TimeSpan.FromMilliseconds(500);

    // A region has no table of its own. Its sites read their tables with the parent run's schema.
    private static readonly byte[] NoTable = "null"u8.ToArray();

    private SeedClient? _asked;

    /// <summary>
    /// Returns the run announcement for the region's sites. Sites with tables must wait until the parent run has a schema,
    /// because they would otherwise match columns by position.
    /// </summary>
    public static RunBrief ForCentres(RunBrief brief, FederationOptions own) => brief.Schema is not null || !own.SitesAgreeOnColumns ? brief : brief with
    {
        Stage = RunStage.Wait,
        IsRefused = true,
        Detail = $"run {brief.Run} has no schema, which a region needs to read its sites' tables: set data.schema in the run "
            + "file on the parent's seed nodes. Until it is set, sites with tabular data do not take part.",
    };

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
                if (above.PassedOver?.Run != run)
                {
                    above.PassOver(run, "a region cannot pass a project on to its sites for approval. Connect those sites to the "
                        + "parent directly, or leave the region out of the project");
                }

                waits($"this region skips run {run}, and the next run has not begun");
                telling = await DeclineLaterAsync(above.PassedOver!, DeclineCause.Policy, cancellation);
                continue;
            }

            bool isStudy = brief.Description?.Study is not null;
            (known, telling) = (brief.Version, brief.Stage switch
            {
                RunStage.Describe when !isStudy => NoTable,
                RunStage.Judge when known != brief.Version => JsonSerializer.SerializeToUtf8Bytes(new JudgedModel(0, 0), AgreementJson.Default.JudgedModel),
                _ => null,
            });
            if (above.PassedOver is { } passed && brief.Run == passed.Run && !IsOver(brief))
            {
                waits($"this region skips run {brief.Run}, and the next run has not begun");
                telling = isStudy && brief.Stage != RunStage.Compute
                    ? await DeclineLaterAsync(passed, DeclineCause.Unavailable, cancellation) : telling;
                continue;
            }

            above.PassedOver = null;
            bool isLeftOut = brief.Sites?.Contains(above.Name) == false;
            if (brief.Stage == RunStage.Train || (IsOver(brief) ? brief.Run == last : isStudy && !isLeftOut))
            {
                return brief;
            }

            waits(isLeftOut ? $"run {brief.Run} has begun without this region" : brief.Detail ??
                $"{above.Address} has no run for this region yet");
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
            _asked ??= above.Client;
            return await _asked.BriefAsync(telling, known, AgreementJson.Default.RunBrief, cancellation);
        }
        catch (Exception error) when (error is ProblemException or NoSeedException or OperationCanceledException && !cancellation.IsCancellationRequested)
        {
            Problem? problem = (error as ProblemException)?.Problem;
            _asked = problem?.Leader is { } leader ? above.ClientOfLeader(leader) : _asked;
            waits?.Invoke(error.Message);
            await Task.Delay(AskAgain, cancellation);
            return null;
        }
    }

    /// <summary>
    /// Declines the run after a short delay. The region resends its decision after every reply from the parent, which replies
    /// immediately, so the delay prevents a busy loop.
    /// </summary>
    private static async Task<byte[]> DeclineLaterAsync(
        Alarm.PassedOver passed, DeclineCause cause, CancellationToken cancellation)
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
                ModelPlace place = await above.Client.ModelAsync(last.Run.Name, cancellation: cancellation);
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
        FederationOptions own = brief.Description?.Method is not { Code.Archive: not null } brought ? file
            : file with { Model = ScriptInputs.Over(brought.Script, file.Model) };
        own = above.Inherit(brief.Settings ?? new Dictionary<string, string>(), own);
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

        above.WithoutSchema = null;
        if (ForCentres(brief, own) is { IsRefused: true, Detail: { } detail })
        {
            above.WithoutSchema = brief.Run;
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
}
