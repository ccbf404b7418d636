namespace FedActors.Promises.Tests;

public sealed class PrivateAmountTests
{
    [Fact]
    public void A_private_amount_is_raised_to_zero_in_ONNX_too()
    {
        Kind kind = Kind.All.OfType<PrivateKind>().Single();

        var trial = Trial.Run(kind, kind.Draw(Shape.LongTail, seed: 6));

        Assert.Equal(0, trial.Predictions.Min(row => row[0]));
        UseChecks.RequireSameInOnnx(trial);
    }
}
