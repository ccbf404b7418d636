using FedActors.Core.Clients;
using FedActors.Core.Compression;
using FedActors.Core.Identity;
using FedActors.Core.Training;

namespace FedActors.Core.Tests.Compression;

public sealed class UpdateCompressorTests
{
    private static readonly UpdateCompression Top = new() { TopShare = 0.25, ErrorFeedback = true };

    [Fact]
    public void What_is_left_out_goes_with_the_next_update_once_this_one_has_counted()
    {
        var memory = new VolatileMemory();

        Assert.Equal([0, 4, 0, 0], Apply(Top, 1, [3, 4, 1, 0], memory));
        memory.Settle(new RoundNumber(1));
        Assert.Equal([5, 0, 0, 0], Apply(Top, 2, [2, 1, 1, 0], memory));
        memory.Settle(new RoundNumber(2));
        Assert.Equal([0, 0, 2, 0], Apply(Top, 3, [0, 0, 0, 0], memory));
    }

    [Fact]
    public void What_did_not_count_leaves_no_trace()
    {
        var memory = new VolatileMemory();
        Apply(Top, 1, [3, 4, 1, 0], memory);
        memory.Settle(new RoundNumber(1));

        float[] first = Apply(Top, 2, [0, 9, 0, 0], memory), again = Apply(Top, 2, [0, 9, 0, 0], memory);

        Assert.Equal(first, again);
        Assert.Equal([3, 0, 0, 0], Apply(Top, 3, [0, 0, 0, 0], memory));
    }

    [Fact]
    public void A_rest_of_another_model_is_forgotten()
    {
        var memory = new VolatileMemory();
        memory.Save(UpdateCompressor.Residual, new RoundNumber(1), [100, 100], isProvisional: false);

        Assert.Equal([0, 4, 0, 0], Apply(Top, 2, [3, 4, 1, 0], memory));
    }

    [Theory]
    [InlineData(ValueCode.Float16, 1.0)]
    [InlineData(ValueCode.Bfloat16, 0.05)]
    [InlineData(ValueCode.Int8, 0.05)]
    [InlineData(ValueCode.Sign, 0.05)]
    public void All_that_was_trained_arrives_in_the_end(ValueCode values, double share)
    {
        // The sums of the trained and the sent updates differ by the residual, which stays bounded while both sums grow.
        var compression = new UpdateCompression { Values = values, TopShare = share, ErrorFeedback = true };
        var memory = new VolatileMemory();
        double[] missing = new double[500];
        double trained = 0;
        for (int round = 1; round <= 200; round++)
        {
            float[] update = Vectors.Update(500, round);
            float[] sent = Apply(compression, round, update, memory);
            memory.Settle(new RoundNumber(round));
            trained += Math.Sqrt(Vectors.Square(update));
            for (int i = 0; i < missing.Length; i++)
            {
                missing[i] += update[i] - (double)sent[i];
            }
        }

        double rest = Math.Sqrt(Vectors.Square(memory.Find(UpdateCompressor.Residual, new RoundNumber(201))!));
        Assert.Equal(rest, Math.Sqrt(missing.Sum(value => value * value)), rest * 1e-3);
        Assert.InRange(rest, 0, trained * 0.1);
    }

    [Theory]
    [MemberData(nameof(Vectors.All), MemberType = typeof(Vectors))]
    public void The_clip_bound_holds_for_what_travels(int coding)
    {
        for (int round = 1; round <= 10; round++)
        {
            float[] update = Vectors.Update(3000, round);
            double bound = Math.Sqrt(Vectors.Square(update));

            Assert.InRange(Math.Sqrt(Vectors.Square(Apply(Vectors.Codings[coding], round, update, new VolatileMemory(), bound))), bound * 0.05, bound);
        }
    }

    [Theory]
    [InlineData(ValueCode.Float16)]
    [InlineData(ValueCode.Bfloat16)]
    public void The_clip_bound_holds_for_rounded_values(ValueCode values)
    {
        float[] update = [0.1f, 0.2f, 0.3f, 1e-7f];
        double bound = Math.Sqrt(Vectors.Square(update)) * 0.99999;

        Assert.InRange(Math.Sqrt(Vectors.Square(Apply(new UpdateCompression { Values = values }, 1, update, new VolatileMemory(), bound))), bound * 0.98, bound);
    }

    [Fact]
    public void Same_run_round_and_centre_compress_alike_and_no_others()
    {
        var compression = new UpdateCompression { Values = ValueCode.Int4 };
        float[] update = Vectors.Update(300);

        float[] first = Apply(compression, 1, update, new VolatileMemory());

        Assert.Equal(first, Apply(compression, 1, update, new VolatileMemory()));
        Assert.NotEqual(first, Apply(compression, 2, update, new VolatileMemory()));
    }

    private static float[] Apply(UpdateCompression compression, int round, float[] trained, VolatileMemory memory, double? clipNorm = null)
    {
        float[] update = [.. trained];
        var task = new TrainingTask(7, new RoundNumber(round), new ClientId(3), new LocalTraining { Compression = compression, ClipNorm = clipNorm });
        Assert.Null(UpdateCompressor.Apply(task, UpdateParts.Model(update.Length), update, memory, out CodedUpdate? coded));
        if (coded is not null)
        {
            Assert.Equal(Vectors.Read(coded), update);
        }

        return update;
    }
}
