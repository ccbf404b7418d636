namespace FedActors.Promises.Tests;

/// <summary>The checks start a folder's job themselves, so they must get what the command gives a user.</summary>
public sealed class FolderTrialTests
{
    [Theory]
    [InlineData("linear")]
    [InlineData("trees")]
    public void Simulate_saves_the_model_that_the_checks_judge(string name)
    {
        Kind kind = Cell.Find("ordinary", name).Kind;
        var plan = new TrialPlan(kind.Draw(Shape.Ordinary, seed: 1));
        string output = Scratch.CreatePath("simulated");

        Command.Run("simulate", FolderTrial.Prepare(kind, plan).Path, "--out", output).RequireSuccess(Reason.Refused);

        Assert.Equal(
            Trial.Run(kind, plan).Predictions, kind.Predict(FederatedModel.Load($"{output}/model.safetensors"), plan.Problem));
    }
}
