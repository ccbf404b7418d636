using FedActors.Core.Compression;
using FedActors.Core.Identity;
using FedActors.Core.Safetensors;
using FedActors.Core.Training;
using FedActors.Core.Vectors;

namespace FedActors.Core.Tests.Compression;

public sealed class ModelStepTests
{
    private static readonly ModelShape Shape = ModelShape.Of(("w", [300, 20]), ("b", [21]));

    // Each of 256 values has a mean error of at most 1/254 of the maximum, which gives sqrt(256) / 254. With rotation, the
    // error is 0.0975 of the block's norm.
    public static TheoryData<ValueCode, double> Steps => new() { { ValueCode.Int8, 0.063 }, { ValueCode.Int4, 0.12 } };

    [Theory]
    [MemberData(nameof(Steps))]
    public void Whoever_has_the_model_before_gets_the_next_one_to_the_bit(ValueCode values, double lossMax)
    {
        ModelVector before = Model(1), wanted = Model(2), next = wanted.Copy();

        CodedUpdate step = ModelStep.Round(values == ValueCode.Int8 ? ModelStep.Int8 : ModelStep.Int4, before, next, 7, new RoundNumber(3), out double norm)!;

        Assert.Equal(next.Values.ToArray(), Take(Vectors.File(step), before)!.Values.ToArray());
        Assert.Equal(Distance(before, next), norm, norm * 1e-12);
        Assert.InRange(Distance(next, wanted) / Distance(before, wanted), 1e-6, lossMax);
    }

    [Fact]
    public void A_site_catches_up_by_steps_while_they_are_smaller_than_the_model()
    {
        List<ModelVector> models = [Model(0)];
        StepChain? chain = null;
        for (int round = 1; round <= 9; round++)
        {
            (ModelVector before, ModelVector next) = (models[^1], Model(round));
            CodedUpdate step = ModelStep.Round(round == 8 ? ModelStep.Int8 : ModelStep.Int4, before, next, 7, new(round), out _)!;
            chain = new StepChain(ModelFile.Digest(before), ModelFile.Digest(next), step, chain);
            models.Add(next);
        }

        CodedUpdate[] Steps(int from, int to) =>
            chain!.Between(ModelFile.Digest(models[from]).Equals, ModelFile.Digest(models[to]));
        Assert.Equal([0, 0, 0, 6, 5, 4, 3, 2, 1, 0], Enumerable.Range(0, 10).Select(from => Steps(from, 9).Length));
        Assert.Equal(
            models[8].Values.ToArray(), Take([.. Steps(4, 8).SelectMany(Vectors.File)], models[4])!.Values.ToArray());
    }

    [Fact]
    public void A_step_that_is_not_finite_is_none_and_leaves_the_model_alone()
    {
        ModelVector before = Model(1), next = Model(2);
        next.Values[17] = float.PositiveInfinity;
        float[] wanted = next.Values.ToArray();

        Assert.Null(ModelStep.Round(ModelStep.Int8, before, next, 7, new RoundNumber(3), out _));
        Assert.Equal(wanted, next.Values.ToArray());
    }

    [Fact]
    public void A_file_that_is_no_step_of_the_model_is_none()
    {
        ModelVector before = Model(1), next = Model(2);
        byte[] file = Vectors.File(ModelStep.Round(ModelStep.Int8, before, next, 7, new RoundNumber(3), out _)!);

        Assert.Null(Take(file, new ModelVector(ModelShape.Flat(100))));
        Assert.Null(Take(file[..^1], before));
        Assert.Null(Take([], before));
    }

    [Fact]
    public void Steps_in_pieces_equal_whole_encodings_on_any_threads_and_need_no_byte_before_it_arrives()
    {
        var random = new Random(64);
        for (int trial = 0; trial < 30; trial++)
        {
            // The buffer straddles the end of the first piece, and the names are not in the order of the model's file.
            ModelShape shape = ModelShape.Of(
                ("z", [UpdateEncoder.PieceValues - random.Next(40)]), ("n.running_var", [50]), ("a", [random.Next(1, 40_000)]))
                .WithBuffers(ModelShape.IsRunningStatistic);
            ModelVector Drawn() => new(shape, Vectors.Update(shape.Dimension, random.Next()));
            (ModelVector before, ModelVector next, CodePlan plan) = (Drawn(), Drawn(), ModelStep.PlansFor(shape)[trial % 4]);
            float[] change = [.. next.Values.ToArray().Zip(before.Values.ToArray(), (to, from) => to - from)];
            var threads = new PoolRangeRunner(1 + (trial % 3));

            Assert.Equal(Vectors.File(UpdateEncoder.Encode(plan, change, 5)),
                Vectors.File(UpdateEncoder.EncodeChange(plan, before, next, 5, threads)));
            byte[] file = Vectors.File(ModelStep.Round(plan.Compression, before, next, 7, new(1), out _, threads)!);
            Assert.Equal(ModelFile.Digest(next), ModelFile.Digest(Take(file, before)!));
            Assert.Null(Take(file[..random.Next(file.Length)], before));
            Assert.Null(Take([.. file, .. file[..random.Next(1, file.Length)]], before));
        }
    }

    /// <summary>Applies steps, and delivers each byte only when it is asked for.</summary>
    internal static ModelVector? Take(byte[] files, ModelVector before)
    {
        var arrived = new byte[files.Length];
        var intake = new StepIntake(arrived, before);
        foreach (long needed in intake.Apply())
        {
            Array.Copy(files, arrived, needed);
        }

        Assert.True(intake.Result is not var (model, digest) || digest == ModelFile.Digest(model));
        return intake.Result?.Model;
    }

    private static ModelVector Model(int seed) => new(Shape, Vectors.Update(Shape.Dimension, seed));

    private static double Distance(ModelVector a, ModelVector b) =>
        Math.Sqrt(a.Values.ToArray().Zip(b.Values.ToArray(), (x, y) => Math.Pow((double)x - y, 2)).Sum());
}
