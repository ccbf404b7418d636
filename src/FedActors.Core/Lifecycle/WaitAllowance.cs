namespace FedActors.Core.Lifecycle;

/// <summary>
/// How much longer a run may wait. All waits between two commits share one allowance, so a site cannot keep a run alive by
/// leaving and rejoining.
/// </summary>
internal sealed class WaitAllowance(RunPlan plan, RunRecord stored)
{
    // The longer limit lasts until the next commit. Otherwise a run would expire as soon as a late approval arrives.
    private bool _isForSetup = stored.WaitEnds - stored.Since > plan.WaitMax;

    /// <summary>The length of the waits that are over, since the last commit.</summary>
    public TimeSpan Spent { get; private set; }

    /// <summary>Null if the run may wait for ever.</summary>
    public TimeSpan? Limit => _isForSetup && plan.WaitMax is not null ? plan.SetupWaitMax ?? plan.WaitMax : plan.WaitMax;

    /// <summary>What the current wait may use; null if there is no limit.</summary>
    public TimeSpan? Left => Limit - Spent;

    public void Spend(TimeSpan wait) => Spent += wait;

    public void ExtendForSetup() => _isForSetup = true;

    public void Renew() => (Spent, _isForSetup) = (TimeSpan.Zero, false);
}
