namespace FedActors.Sites.Steps;

/// <summary>Says once why a study computes without this site.</summary>
internal sealed class BystanderStep(RunGuard run) : BriefStep(run)
{
    private string? _explained;

    protected override bool Handles(RunBrief brief) => brief.Stage == RunStage.Compute;

    protected override Task<StepOutcome> RunAsync(RunBrief brief)
    {
        if (_explained != brief.Run)
        {
            _explained = brief.Run;
            string site = Node.Kit.Identity.Name;
            string reason = brief.LeftOut?.Contains(site) == true
                ? $"because {ChangeDecisions.ExplainNewcomer(site)}" : "and sites cannot join a run after it has begun";
            Run.Exit.Warn("passed-over", $"run {Part.Run} has begun without this site, {reason}");
        }

        return Task.FromResult<StepOutcome>(new StepOutcome.AwaitNext());
    }
}
