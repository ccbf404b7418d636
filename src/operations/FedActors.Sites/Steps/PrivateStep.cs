using System.Text.Json.Nodes;
using FedActors.Analyses.Privacy;

namespace FedActors.Sites.Steps;

/// <summary>A site's participation in the compute step of a run with <c>person-privacy</c>.</summary>
internal sealed class PrivateStep(RunGuard run) : BriefStep(run)
{
    // How long a run waits for budget that another has reserved. If two runs each hold some sites, the one whose name sorts
    // last gives up first, so that the other can proceed.
    private static readonly TimeSpan ShortWait = TimeSpan.FromSeconds(2), LongWait = TimeSpan.FromSeconds(8);

    protected override bool Handles(RunBrief brief) => brief.Stage == RunStage.Compute && IsPrivate && IsListed(brief);

    protected override async Task<StepOutcome> RunAsync(RunBrief brief)
    {
        await AnswerAsync(brief, Part);
        return EndRounds();
    }

    private async Task AnswerAsync(RunBrief brief, SiteRun part)
    {
        (RunDescription description, PrivatePart own) = (part.Description!, part.Data!.Private!);
        if ((own.ValidateSites(brief, description) ?? part.ValidatePeers(brief.Sites!)) is { } problem)
        {
            part.Setback = new(DeclineCause.Policy, problem, problem);
            return;
        }

        // The seed node sends queries only to sites with sessions. So no site pays unless its whole cohort has reserved.
        if (await ReserveAsync(brief, own) is var (reason, holders))
        {
            part.Setback = new(DeclineCause.Policy, $"policy: budget: {reason}", reason);
            Run.Exit.Warn("passed-over", SafeText.Line(
                $"run {part.Run} is declined: {reason}{(holders is [] ? "" : $" ({string.Join(", ", holders)})")}"));
            return;
        }

        bool isLong = description.Study!.TrainsModel;
        var release = new SumRelease(SumRelease.AnswerKind, "the answer to a query, with noise", description.Protection.IsMasked)
        {
            IsHistogram = isLong,
        };
        void NoteAnswer(IReadOnlyList<NoisyLayout> parts, long[] answer)
        {
            release.Describe(part, parts.Select(each => each.Layout));
            release.Values = parts is [{ Length: 1 } one] ? new JsonObject { ["sum"] = answer[0] * one.Norm / one.Steps } : null;
        }

        (QuerySite? terms, IQueryAnswerer answerer) =
            StudyRelease.JoinPrivately(part, brief, SystemRandomness.Instance, Log, NoteAnswer);
        var queries = new SessionWork.Queries(answerer, terms!) { Examples = own.Table.People.Count, AreMany = isLong };
        Log.Event(own.Table.HasDoubts ? LogLevel.Warning : LogLevel.Information, "computing",
            SafeText.Line($"run {part.Run} has epsilon {description.Study.Privacy!.Epsilon}; {own.Table.Note}"),
            ("run", part.Run));
        DataSetRules rules = part.Rules with { Policy = StudyPolicy.ForQueries(part.Rules.Policy, isPrivate: true) };
        using IDisposable batching = Node.Site.Ledgers.Memory(part.Options).SaveInBatches(brief.Run);
        var plan = new SessionPlan(brief.Run, part.Options with { Rules = rules }, queries) { HasServed = History.HasServed };
        await RunSessionAsync(plan, release);
    }

    private async Task<ReservationRefusal?> ReserveAsync(RunBrief brief, PrivatePart own)
    {
        long began = Node.Site.Time.GetTimestamp();
        while (true)
        {
            ReservationRefusal? refusal =
                own.Reserve(brief.Sites!, brief.Colluders, brief.Recipe, brief.HasGroups == true, brief.Core);
            if (refusal is not { Holders: [_, ..] holders })
            {
                return refusal;
            }

            TimeSpan wait = holders.Any(other => string.CompareOrdinal(other, brief.Run) < 0) ? ShortWait : LongWait;
            TimeSpan left = wait - Node.Site.Time.GetElapsedTime(began);
            if (left <= TimeSpan.Zero)
            {
                return refusal;
            }

            await Run.Admission.AwaitChangeAsync(left, Stopping);
        }
    }
}
