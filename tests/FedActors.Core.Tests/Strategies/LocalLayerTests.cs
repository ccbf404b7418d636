using FedActors.Core.Clients;
using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Core.Payloads;
using FedActors.Core.Strategies;
using FedActors.Core.Training;
using FedActors.Core.Vectors;

namespace FedActors.Core.Tests.Strategies;

/// <summary>Tests which named tensors FedPer and FedBN keep at the sites.</summary>
public sealed class LocalLayerTests
{
    [Theory]
    [InlineData("fedper", null, "0.weight:2,2 10.weight:2,2 2.weight:2,2", "10.weight")]
    [InlineData("fedper", null, "conv1.bias:2 conv1.weight:2,1 conv2.weight:2,2 fc1.bias:2 fc1.weight:2,2", "fc1.bias fc1.weight")]
    [InlineData("fedper", null, "layers.0.weight:2,2 layers.0.bias:2 layers.1.weight:2,2 layers.1.bias:2", "layers.1.weight layers.1.bias")]
    [InlineData("fedper", "fc.* *.1.bias", "fc.bias:2 fc.weight:2,2 layer.1.bias:2 layer.1.weight:2,2", "fc.bias fc.weight layer.1.bias")]
    [InlineData("fedbn", null, "bn1.bias:2 bn1.running_mean:2 bn1.weight:2 conv1.bias:2 conv1.weight:2,1,3,3", "bn1.bias bn1.running_mean bn1.weight")]
    [InlineData("fedbn", "conv1.bias", "bn1.bias:2 bn1.weight:2 conv1.bias:2 conv1.weight:2,1,3,3", "conv1.bias")]
    public void They_stay(string strategy, string? patterns, string model, string local)
    {
        ModelShape shape = Shape(model);

        Assert.Null(StrategyCatalogue.BuiltIn.Create(Terms(strategy, patterns)).Flaw(shape));
        LocalTraining training = new() { Strategy = Terms(strategy, patterns) };
        var update = Assert.IsType<LocalUpdate.Ready>(LocalRound.Run(
            new LocalCentre(new Adding()), new TrainingTask(1, new RoundNumber(1), new ClientId(0), training), new ModelVector(shape), TestContext.Current.CancellationToken));

        Assert.Equal(local, string.Join(' ', shape.Tensors.Where(tensor => update.Values[tensor.Offset] == 0).Select(tensor => tensor.Name)));
    }

    [Theory]
    [InlineData("fedper", null, "cannot be identified from the layer names (bn1, conv1, fc, layer1): list the local tensors in strategy.fedper.parameters")]
    [InlineData("fedper", "head.*", "\"head.*\" matches no tensor of the model, which has bn1.weight, conv1.weight, fc.weight, layer1.weight")]
    [InlineData("fedbn", "fc.* norm", "\"norm\" matches no tensor of the model")]
    [InlineData("fedbn", "*", "no tensor of the model would be shared")]
    public void A_model_that_does_not_tell_them_is_refused(string strategy, string? patterns, string reason) =>
        Assert.Contains(reason, StrategyCatalogue.BuiltIn.Create(Terms(strategy, patterns)).Flaw(Shape("bn1.weight:2 conv1.weight:2,2 fc.weight:2,2 layer1.weight:2,2")));

    private static StrategyTerms Terms(string strategy, string? patterns) => new(strategy,
    [
        .. strategy == "fedper" ? (StrategySetting[])[new StrategySetting("layers", 1)] : [],
        .. patterns is null ? (StrategySetting[])[] : [new StrategySetting("parameters", 0) { Patterns = patterns }],
    ]);

    private static ModelShape Shape(string model) => ModelShape.Of([.. model.Split(' ').Select(tensor => tensor.Split(':')).Select(tensor => (tensor[0], tensor[1].Split(',').Select(int.Parse).ToArray()))]);

    /// <summary>Changes every parameter by 1.</summary>
    private sealed class Adding : ITrainer
    {
        public long Examples => 1;

        public TrainingOutcome Train(TrainingTask task, ReadOnlySpan<float> model, Span<float> update, CancellationToken cancellation)
        {
            update.Fill(1);
            return new TrainingOutcome.Trained(1, 1, null, null);
        }
    }
}
