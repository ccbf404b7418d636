using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using FedActors.Federation.Tests.Tasks;

namespace FedActors.Promises.Tests;

/// <summary>A weak reference would let weak models pass, so the pooled fits are compared with scikit-learn's.</summary>
public sealed class PooledFitTests
{
    [Fact]
    public void The_pooled_fits_lead_a_constant_nearly_as_far_as_those_of_scikit_learn()
    {
        string python = Python.With("sklearn"), file = Scratch.CreatePath("problems.json");
        Shape[] shapes =
            [Shape.Ordinary, Shape.UnlikeSites, Shape.Interaction, Shape.OnlyCategories, Shape.RareOutcome, Shape.TwoPeaks];
        Family[] families = [Family.Linear, Family.Network, Family.Trees];
        (Problem Problem, Family Family)[] cases =
            [.. from shape in shapes from family in families select (Kind.Linear.Draw(shape, seed: 1), family)];
        File.WriteAllText(file, JsonSerializer.Serialize(cases.Select(each => Describe(each.Problem, each.Family))));

        string script = Path.Combine(AppContext.BaseDirectory, "References", "peer.py");
        string[] losses = WatchedProcess.Run(new ProcessStartInfo(python, ["-W", "ignore", script, file])).Trim().Split('\n');

        Assert.All(cases, (each, index) =>
        {
            var objective = Objective.Create(each.Problem, each.Problem.Fresh);
            double constant = objective.ComputeLoss(PooledFit.PredictConstant(each.Problem));
            double ours = objective.ComputeLoss(Quality.FitPooled(each.Problem, each.Family));
            double share = (constant - ours) / (constant - double.Parse(losses[index], CultureInfo.InvariantCulture));
            Assert.True(share >= 0.9, $"{each.Family} on {each.Problem.Name} has {share:P0} of scikit-learn's lead.");
        });
    }

    private static object[] Describe(Problem problem, Family family)
    {
        var features = new Features(problem);
        object[] Tabulate(Row[] rows) => [rows.Select(features.Encode), rows.Select(row => row.Read(problem.Label))];
        return [$"{family}", Tabulate(problem.Pooled), Tabulate(problem.Fresh)];
    }
}
