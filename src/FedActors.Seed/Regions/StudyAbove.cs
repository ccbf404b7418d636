namespace FedActors.Seed.Regions;

/// <summary>
/// A run of analyses above a region, before its first query: the region describes its sites there and waits for the cohort.
/// </summary>
internal sealed class StudyAbove(RunAbove above, RunDescription description)
{
    private static readonly TimeSpan TellAgain = TimeSpan.FromMilliseconds(500);

    // The run above may begin without a region that has not found its sites by then, as without a site that has not approved it.
    private static readonly TimeSpan PrepareMax = TimeSpan.FromSeconds(3);

    private readonly long _began = TimeProvider.System.GetTimestamp();

    public RunDescription Description => description;

    /// <summary>The region's run: name, rows, analyses and masks come from above, the rest from the region's own file.</summary>
    /// <exception cref="MalformedInputException">The region's file promises its sites more than that run gives.</exception>
    public FederationOptions OptionsOf(FederationOptions own)
    {
        if (own.Run.Privacy is not null || (own.Run.Encryption is not null && !description.Protection.IsMasked))
        {
            throw new MalformedInputException("the region's file", own.Run.Privacy is not null
                ? "it sets privacy.mechanism, and analyses have no differential privacy."
                : "it sets aggregation.encryption, and the analyses above are not masked. Masks there need three sites or regions.");
        }

        RunOptions run = own.Run with
        {
            RunId = description.Run,
            Encryption = description.Protection.IsMasked ? new SecAggOptions { Kind = SecAggKind.Secagg } : null,

            // Such a list comes with the file of the run above, and names the sites there.
            Sites = [],
        };
        return own with
        {
            Name = description.Run,
            Description = description.Purpose ?? "",
            Study = description.Study,
            Validation = description.Study!.Validation,
            MasksByDefault = false,
            Run = RegionOptions.Of(run),
            Data = own.Data with { Request = description.Data },
        };
    }

    /// <summary>Keeps the run above informed until it has fixed its cohort.</summary>
    /// <param name="gathering">Completes when the region has its own sites.</param>
    /// <param name="table">Their description, once there is one.</param>
    /// <param name="waitsFor">Why there is none yet, as a clause.</param>
    /// <returns>The sites of the run above; null if it has ended, has changed, or has begun without this region.</returns>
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
            brief = await above.TryAskAsync(said, known, waits: null, cancellation);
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
    /// What the region's client approves. It answers only among the sites that were announced, or one other set.
    /// </summary>
    public QuerySite Approved(IReadOnlyList<string> sites) => new(
        description.Protection.IsMasked,
            Sha256Digest.Of(Encoding.UTF8.GetBytes(string.Join('\n', [$"{description.Digest()}", .. sites]))));

    private bool IsPresent(RunBrief brief) => brief.Stage != RunStage.Ended
        && brief.Description?.Digest() == description.Digest();

    private byte[] NotReady(string? cause) => cause is null || TimeProvider.System.GetElapsedTime(_began) < PrepareMax
        ? Decision(Acceptance.Considering) : Decision(Acceptance.Declined, $"the region is not ready yet: {cause.TrimEnd('.')}");

    private byte[] Decision(Acceptance decision, string? reason = null) => JsonSerializer.SerializeToUtf8Bytes(
        new SiteDecision { Decision = decision, Run = description.Run, Flaw = reason }, AgreementJson.Default.SiteDecision);
}
