using FedActors.Core.Clients;
using FedActors.Core.Edges;
using FedActors.Core.Training;
using FedActors.Data.Examples;
using FedActors.Federation.Tasks;
using FedActors.Learning.Datasets;
using FedActors.Learning.Processes;

namespace FedActors.Federation.Tests.Tasks;

public sealed class DistillationTests
{
    /// <summary>Without weights, the output biases alone give the probabilities, and one step is target minus prediction.</summary>
    [Theory]
    [InlineData("softmax", 0.2, 0.2)]
    [InlineData("mlp", 0.9, 0.5)]
    [InlineData("cnn", 0.2, 0.2)]
    [InlineData("cnn", 0.9, 0.5)]
    public void A_lacking_class_gets_the_probability_of_the_first_protected_model_up_to_a_half(
        string kind, double predicted, double target)
    {
        var rows = ExampleSet.Classification(new float[4 * 16], 16, [0, 0, 0, 1], 3);
        FederatedTask site = TorchTaskTests.TaskOf(() => FederatedTask.FromExamples(
            Texts.Options($"data {{ source = blobs, centres = 1 }}, run.cohort = 1, model.kind = {kind}"),
            new SiteSets([rows], [rows])));
        using TrainerProcesses? processes = site.Processes;
        var local = new LocalTraining
        {
            Epochs = 1, BatchSize = 0, LearningRate = 1,
            Automatic = new(false, false) { Protection = new(5) { Classes = [1, 2] } },
        };
        var task = new TrainingTask(1, new(5), new(0), local) { Memory = new VolatileMemory() };
        float[] teacher = new float[site.Shape.Dimension], student = [.. teacher], update = [.. teacher];
        int biases = site.Shape.Tensors.Single(tensor => tensor.Length == 3).Offset;
        teacher[biases + 2] = (float)Math.Log(2 * predicted / (1 - predicted));
        ITrainer trainer = site.TrainerOf(new(0));

        trainer.Train(task, teacher, update, TestContext.Current.CancellationToken);
        trainer.Train(task with { Round = new(6) }, student, update, TestContext.Current.CancellationToken);

        double[] targets = [0.75 * (1 - target), 0.25 * (1 - target), target];
        Assert.All(targets.Zip(update[biases..]), each => Assert.Equal(each.First - (1.0 / 3), each.Second, 1e-5));
        Assert.Equal(1, OutputLayer.Find(site.Shape, 3)!.ShiftLogits(student, [2], 1)[biases + 2]);
    }

    [Fact]
    public void Forgetting_a_class_lowers_the_plain_loss_but_raises_the_validation_loss()
    {
        float[] features = [.. Enumerable.Range(0, 40).Select(row => MathF.Sin(row) + (row % 2) - 0.5f)];
        var rows = ExampleSet.Classification(features, 1, [.. Enumerable.Range(0, 40).Select(row => row % 2)], 3);
        FederatedTask site = FederatedTask.FromExamples(
            Texts.Options("data { source = blobs, centres = 1 }, run.cohort = 1, model.kind = softmax"),
            new SiteSets([rows], [rows]));
        OutputLayer output = OutputLayer.Find(site.Shape, 3)!;
        double LossOf(float[] model) => site.Evaluator!.Evaluate(model).Loss;
        var teacher = new Teacher([-1, 1, 0, 0, 0, -1], [2], output, LossOf);

        float[] forgetful = output.ShiftLogits(teacher.Model, [2], -2);

        Assert.InRange(teacher.Validate(teacher.Model), LossOf(forgetful) + 0.01, teacher.Validate(forgetful) - 0.01);
    }
}
