using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Fitters.Trees;

/// <summary>Explains a model's number of trees, and warns if it has too many or too few.</summary>
internal static class TreeCountText
{
    private const string Automatic = "set training.automatic = true and leave model.trees.count and run.best-by unset";

    // Relative changes of the log loss or the RMSE: the rise since the minimum, and the fall over the last tenth of the trees.
    private const double RiseMax = 0.05, FallMax = 0.01;

    // Fewer test rows are too noisy to contradict the validation rows.
    private const int TestRowsMin = 100;

    public static string Counted(int count) => count == 1 ? "1 tree" : $"{count} trees";

    /// <summary>Returns why an automatic run stopped, or null if validation rows did not end it.</summary>
    public static string? Explain(TreeChoice? choice) => choice is not { Stop: { } stop, Losses: { } losses } ? null
        : (choice.Trials == 1 ? $"A trial model had its lowest loss on {choice.ValidationRows} validation rows"
            : $"{choice.Trials} trial models, each with about {choice.ValidationRows} validation rows, had their lowest loss")
            + $" after {Counted(Array.IndexOf(losses, losses.Min()))}, and stopped after {losses.Length - 1} "
            + $"because {(stop == TreeStop.Limit ? "that is the limit" : "the loss no longer fell")}. "
            + "The final model also learnt from the validation rows. No test row influenced the number of trees.";

    public static IEnumerable<string> CountWarnings(TreeProblem problem, TrainingResult training) =>
        OfChoice(problem, training.Choice).Append(OfTestCurve(problem, training)).OfType<string>();

    private static string?[] OfChoice(TreeProblem problem, TreeChoice? choice)
    {
        string FallBack(string cause) => $"Validation rows could not choose the number of trees, because {cause}. The run "
            + $"fell back to {Counted(choice!.Trees)}, a rule of thumb for this much data. To change it, set model.trees.count.";
        return
        [
            choice?.Stop switch
            {
                TreeStop.FewRows => FallBack("there are too few, or too few sites may score them (node.policy.cell-min, and "
                    + "\"test-scores\" in node.policy.metrics)"),
                TreeStop.OneClass => FallBack("they all have the same class"),
                TreeStop.Limit => $"The model was still improving at the limit of {Counted(problem.Options.Count)}. Raise "
                    + "model.trees.learning-rate, or set a higher model.trees.count.",
                _ => null,
            },
            choice is { Sites: > 0 } && 2 * choice.Sites <= problem.Study.Sites.Count
                ? $"The validation rows of only {choice.Sites} of {problem.Study.Sites.Count} sites chose the number of trees, "
                    + "which may not suit the others. A site must be present when the trees begin, and needs \"test-scores\" in "
                    + "node.policy.metrics and enough rows for its node.policy.cell-min." : null,
            choice is { LacksClass: true }
                ? "A class has no validation row, so only the others decided the number of trees." : null,
            choice is { Losses: not null } && problem.Options.From is not null
                ? "If the trees in model.from have seen the validation rows, too few trees were added. In that case, set "
                    + "model.trees.count." : null,
        ];
    }

    private static string? OfTestCurve(TreeProblem problem, TrainingResult training)
    {
        bool isChosen = training.Choice is { Losses: not null };
        if (training is not { Kept: > 0 and var kept, Curves: { } curves } || (isChosen && training.TestRows < TestRowsMin))
        {
            return null;
        }

        double[] losses = curves["loss"][..(kept + 1)];
        double lowest = losses[1..].Min(), last = losses[^1], power = problem.Classes == 0 ? 2 : 1;
        if (last > lowest * Math.Pow(1 + RiseMax, power))
        {
            return $"The model overfits: the test loss was lowest after {Counted(Array.IndexOf(losses, lowest, 1))} and has "
                + $"risen by {(last / lowest) - 1:0%} since. " + (training.Choice is null
                    ? $"To let the run choose the number of trees, {Automatic}." : "A lower model.trees.depth may help.");
        }

        int recent = Math.Max(1, kept / 10);
        bool hasRunOut = !isChosen && training.Partial is null && kept == (training.Choice?.Trees ?? problem.Options.Count);
        return !hasRunOut || last >= losses[..^recent].Min() * Math.Pow(1 - FallMax, power) ? null
            : $"The model was still improving: the test loss fell by {1 - (last / losses[kept - recent]):0%} over the last "
                + $"{(recent == 1 ? "tree" : Counted(recent))}. Raise model.trees.count"
                + $"{(training.Choice is null ? $", or {Automatic}" : "")}.";
    }
}
