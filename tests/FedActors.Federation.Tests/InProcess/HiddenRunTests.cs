using FedActors.Core;
using FedActors.Core.Identity;
using FedActors.Core.Privacy;
using FedActors.Core.Rounds;

namespace FedActors.Federation.Tests.InProcess;

/// <summary>Tests complete runs with each method of hiding the updates.</summary>
public sealed class HiddenRunTests
{
    private const string Run = """
        run { rounds = 4, cohort = 5, uploads-min = 4 }
        data { source = blobs, centres = 5, blobs { features = 6, classes = 3, examples = 80 } }
        aggregation.stage-timeout = 5 minutes    # nobody drops out, however busy the machine is
        """;

    private const string Private = """
        privacy { mechanism = distributed, noise-multiplier = 0.5, epsilon = 50, delta = 1e-2, accountant = rdp, clip-norm = 0.01 }
        """;

    [Fact]
    public void Encrypted_updates_sum_up_to_the_same_bits_as_updates_in_the_clear()
    {
        RoundRecord[] clear = Records($"{Run}\ntraining.clip-norm = 0.5");
        RoundRecord[] encrypted = Records($"{Run}\ntraining.clip-norm = 0.5\naggregation {{ encryption = paillier, corruption-rate = 0 }}");

        Assert.Equal(4, encrypted.Length);
        Assert.Equal(clear.Select(Sum), encrypted.Select(Sum));
        Assert.NotEqual(clear[0].Accepted.Select(update => update.Body), encrypted[0].Accepted.Select(update => update.Body));

        static (Sha256Digest? SumDigest, Sha256Digest NextModel, int Scale) Sum(RoundRecord record) => (record.SumDigest, record.NextModel, record.ScaleExponent);
    }

    [Theory]
    [InlineData("secagg-plus", "discrete-gaussian")]
    [InlineData("secagg-plus", "skellam")]
    [InlineData("paillier", "skellam")]
    public void Clip_bound_follows_a_count_that_nobody_sees_without_its_noise(string encryption, string noise)
    {
        RoundRecord[] records = Records($"""
            {Run}
            {Private}
            privacy {"{"} noise = {noise}, adaptive-clip {"{"} enabled = true, learning-rate = 1, count-noise = 0.4 {"}"} {"}"}
            aggregation {"{"} encryption = {encryption}, corruption-rate = 0 {"}"}
            """);

        // Every update is far longer than the bound, so the bound grows by up to exp(1/2) per round. Only the count's noise,
        // 0.4 / 5 per round, can reduce that. Half the growth is more than six standard deviations away.
        PrivacyCharge[] charges = [.. records.Select(record => record.Privacy!)];
        Assert.Equal(4, charges.Length);
        Assert.InRange(charges[^1].NextClipNorm, 0.01 * Math.Exp(4 * 0.25), 0.01 * Math.Exp(4 * 0.5));
        Assert.Equal(charges[..3].Select(charge => charge.NextClipNorm), charges[1..].Select(charge => charge.ClipNorm));
    }

    [Fact]
    public void Model_too_large_for_paillier_is_refused_before_anything_is_trained()
    {
        var error = Assert.Throws<MalformedInputException>(() => Records(
            $"{Run}\ntraining.clip-norm = 1\naggregation {{ encryption = paillier, corruption-rate = 0 }}\nmodel {{ kind = mlp, hidden = [200, 200] }}"));

        Assert.StartsWith("aggregation.encryption: A model of 42203 parameters needs", error.Message, StringComparison.Ordinal);
        Assert.Contains("parameters; use secagg-plus", error.Message, StringComparison.Ordinal);
    }

    private static RoundRecord[] Records(string text)
    {
        Outcome run = Outcome.Of(Texts.Options(text));
        Assert.Equal(RunEndReason.RoundsDone, run.End.Reason);
        return [.. run.Journal.Read("quickstart")];
    }
}
