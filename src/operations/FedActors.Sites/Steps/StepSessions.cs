namespace FedActors.Sites.Steps;

/// <summary>Runs the rounds of a step behind the site's guard.</summary>
internal static class StepSessions
{
    /// <summary>Takes part until the step is over for this site, its gate closes, or the node gives the address up.</summary>
    /// <returns>The exported model's scores on the site's test rows; null if there are none.</returns>
    public static async Task<SiteScores?> RunAsync(RunGuard run, SessionPlan plan, SessionTerms terms)
    {
        while (HasReviewedCode(run, plan, terms.Gate.Part))
        {
            SessionGuard guard = Guard(run, plan, terms);
            if (await run.Host.RunSessionAsync(plan, guard) is not { } request)
            {
                return guard.Scores;
            }

            plan = plan with { Work = new SessionWork.Training(await RefitAsync(run, plan, terms, request)) };
        }

        return null;
    }

    /// <summary>The files may have changed between the review and the trainer's start.</summary>
    private static bool HasReviewedCode(RunGuard run, SessionPlan plan, SiteRun? part)
    {
        if (plan.Step is null || part?.Code is not null
            || CodeReview.Refusal(part?.Description, plan.Task?.Code) is not { } refusal)
        {
            return true;
        }

        plan.Task?.Processes?.Dispose();
        run.Withdraw(part, refusal);
        return false;
    }

    private static SessionGuard Guard(RunGuard run, SessionPlan plan, SessionTerms terms)
    {
        try
        {
            return new SessionGuard(run, plan, terms);
        }
        catch
        {
            // The node may keep running for its other runs.
            plan.Task?.Processes?.Dispose();
            throw;
        }
    }

    private static async Task<NodeTask> RefitAsync(RunGuard run, SessionPlan plan, SessionTerms terms, ModelRequest request)
    {
        if (plan.Task is { Trainer: SyntheticTrainer } drawn)
        {
            return drawn with { Shape = request.Shape };
        }

        FederationOptions own = plan.Options.Federation;
        NodeOptions fitted = plan.Options with { Federation = own with { Model = own.Model with { Layout = request.Shape } } };
        if (request.FetchesFrom is { } name)
        {
            return await UntrainedTensors.FetchAsync(run, fitted, name);
        }

        return await (terms.Code?.StartAsync(fitted) ?? run.Node.Tasks.CreateAsync(fitted));
    }
}
