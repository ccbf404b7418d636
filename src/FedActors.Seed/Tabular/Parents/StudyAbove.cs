namespace FedActors.Seed.Tabular.Parents;

/// <summary>
/// Handles a parent's analysis run before its first query: the region describes its sites to the parent and waits for the
/// cohort to be fixed.
/// </summary>
internal sealed class StudyAbove(RunAbove above, ParentBriefs briefs, RunDescription description, StudyPlan plan)
{
    private static readonly TimeSpan TellAgain = TimeSpan.FromMilliseconds(500);

    // If the region is not ready after this time, it declines the run, so that the parent run can begin without it.
    private static readonly TimeSpan PrepareMax = TimeSpan.FromSeconds(3);

    private readonly long _began = TimeProvider.System.GetTimestamp();

    /// <summary>
    /// Returns the options of the region's run. The name, row selection, analyses and secure aggregation settings come from the
    /// parent; the rest comes from the region's configuration file.
    /// </summary>
    /// <exception cref="MalformedInputException">
    /// The region's configuration requires more protection than the parent run provides.
    /// </exception>
    public StudyOptions OptionsOf(FederationOptions own)
    {
        if (own.Run.Privacy is not null || (own.Run.Encryption is not null && !description.Protection.IsMasked))
        {
            throw new MalformedInputException("the region's file", own.Run.Privacy is not null
                ? "the file sets privacy.mechanism, but that setting does not apply to analyses."
                : "the file sets aggregation.encryption, but the parent's analyses do not use secure aggregation, which "
                    + "requires at least three sites or regions in the parent run.");
        }

        bool trainsTrees = plan.Privacy is null ? plan.TrainsModel
            : throw new MalformedInputException("the parent run", "regions do not support person-privacy.");
        RunOptions run = own.Run with
        {
            RunId = description.Run,
            Encryption = description.Protection.IsMasked ? new SecAggOptions { Kind = SecAggKind.Secagg } : null,

            // Clear the site list: any list here was copied from the parent's run file and names the parent's sites.
            Sites = [],
            Receipts = trainsTrees && own.Run.Receipts != ReceiptDemand.Required
                ? description.Protection.Receipts : own.Run.Receipts,
        };
        return new StudyOptions(own, plan)
        {
            Name = description.Run,
            Description = description.Purpose ?? "",
            Validation = plan.Validation,
            Model = ChooseModel(own),
            Run = RegionOptions.Of(run),
            Data = own.Data with { Request = description.Data },
        };
    }

    private ModelOptions ChooseModel(FederationOptions own)
    {
        if (plan.TrainsModel)
        {
            return new ModelOptions { Kind = plan.TrainsTrees ? ModelKind.Trees : ModelKind.Auto };
        }

        return own is TrainingOptions ? own.Model : new ModelOptions();
    }

    /// <summary>Reports the region's readiness to the parent run until the parent has fixed its cohort.</summary>
    /// <param name="gathering">Completes when the region has fixed its own set of sites.</param>
    /// <param name="table">Returns the description of the sites' tables, or null if it is not ready.</param>
    /// <param name="waitsFor">Returns the reason why the description is not ready, as a clause.</param>
    /// <returns>The parent run's sites, or null if that run has ended, changed, or begun without this region.</returns>
    public async Task<IReadOnlyList<string>?> AwaitCohortAsync(
        Task gathering, Func<SiteTable?> table, Func<string?> waitsFor, CancellationToken cancellation)
    {
        (bool hasAccepted, RunBrief? brief) = (false, null);
        while (brief is null || (IsPresent(brief) && brief.Stage != RunStage.Compute))
        {
            await (gathering.IsFaulted ? gathering : Task.CompletedTask);
            SiteTable? own = table();
            byte[]? said = own is null ? NotReady(waitsFor())
                : !hasAccepted ? Decision(Acceptance.Accepted)
                : brief?.Stage == RunStage.Describe ? JsonSerializer.SerializeToUtf8Bytes(own, AgreementJson.Default.SiteTable)
                    : null;
            int known = said is null ? brief?.Version ?? -1 : -1;
            brief = await briefs.TryAskAsync(said, known, waits: null, cancellation);
            if (own is null)
            {
                await Task.WhenAny(gathering, Task.Delay(TellAgain, cancellation));
                cancellation.ThrowIfCancellationRequested();
            }
            else if (!hasAccepted && brief is not null)
            {
                (hasAccepted, brief) = (true, brief.Stage == RunStage.Wait ? brief with { Stage = RunStage.Describe } : brief);
            }
        }

        return IsPresent(brief) && brief.Sites?.Contains(above.Name) == true ? brief.Sites : null;
    }

    /// <summary>
    /// Returns the terms under which the region's client answers queries. The client answers for the announced set of sites and
    /// for at most one other set.
    /// </summary>
    public QuerySite Approved(IReadOnlyList<string> sites) => new(
        description.Protection.IsMasked,
            Sha256Digest.Of(Encoding.UTF8.GetBytes(string.Join('\n', [$"{description.Digest()}", .. sites]))));

    private bool IsPresent(RunBrief brief) => brief.Stage != RunStage.Ended
        && brief.Description?.Digest() == description.Digest();

    private byte[] NotReady(string? cause) => cause is null || TimeProvider.System.GetElapsedTime(_began) < PrepareMax
        ? Decision(Acceptance.Considering)
        : Decision(Acceptance.Declined, $"the region is not ready yet: {cause.TrimEnd('.')}", DeclineCause.Unavailable);

    private byte[] Decision(Acceptance decision, string? reason = null, DeclineCause? cause = null)
    {
        var said = new SiteDecision { Decision = decision, Run = description.Run, Flaw = reason, Cause = cause };
        return JsonSerializer.SerializeToUtf8Bytes(said, AgreementJson.Default.SiteDecision);
    }
}
