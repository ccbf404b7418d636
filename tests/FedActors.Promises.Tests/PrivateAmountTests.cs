namespace FedActors.Promises.Tests;

public sealed class PrivateAmountTests
{
    [Fact]
    public void A_private_amount_is_raised_to_zero_in_ONNX_too()
    {
        Kind kind = Kind.All.OfType<PrivateKind>().Single();

        // Near zero, the comparison allows for the rounding of numbers of about 1.
        Problem problem = kind.Draw(Shape.LongTail, seed: 6)
            .ChangeSites("in thousands", site => site.Change(row => row with { Amount = row.Amount / 1000 }));

        var trial = Trial.Run(kind, problem);

        Assert.Equal(0, trial.Predictions.Min(row => row[0]));
        UseChecks.RequireSameInOnnx(trial);
    }
}
