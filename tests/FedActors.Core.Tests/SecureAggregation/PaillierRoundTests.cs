using System.Numerics;
using FedActors.Core.Identity;
using FedActors.Core.SecureAggregation;
using FedActors.Security.Masks;
using FedActors.Security.Paillier;
using static FedActors.Core.Tests.SecureAggregation.SecAggWorld;

namespace FedActors.Core.Tests.SecureAggregation;

/// <summary>Tests updates encrypted for a threshold of the cohort. The sum is exact, and nothing else can be decrypted.</summary>
public sealed class PaillierRoundTests
{
    private static readonly SecAggSetting Setting = SecAggWorld.NewSetting(7, degree: 4, threshold: 3, dimension: 40, colluders: 2) with
    {
        Encoding = new RingEncoding(64, 1, 7, 40),
        KeyBits = 2048,
    };

    [Fact]
    public void Sum_is_exact_when_clients_and_one_holder_vanish_at_every_stage()
    {
        int holder = Setting.Holders[1];
        int[] others = [.. Enumerable.Range(0, 7).Except(Setting.Holders)];
        RequireSum(new SecAggWorld(Setting), [.. Enumerable.Range(0, 7)]);
        RequireSum(new SecAggWorld(Setting).Lose(SecAggStage.Advertising, holder), [.. Enumerable.Range(0, 7).Except([holder])]);
        RequireSum(new SecAggWorld(Setting).Lose(SecAggStage.Sharing, others[0]).Lose(SecAggStage.Signing, holder), [.. Enumerable.Range(0, 7).Except([others[0]])]);
        RequireSum(new SecAggWorld(Setting).Lose(SecAggStage.Masking, holder).Lose(SecAggStage.Revealing, others[1]), [.. Enumerable.Range(0, 7).Except([holder])]);
    }

    [Fact]
    public void Fewer_holders_than_the_threshold_end_the_attempt_and_nothing_is_opened()
    {
        int[] two = [Setting.Holders[0], Setting.Holders[2]];
        foreach (SecAggStage stage in (SecAggStage[])[SecAggStage.Advertising, SecAggStage.Revealing])
        {
            SecAggWorld world = new SecAggWorld(Setting).Lose(stage, two);
            Assert.Equal(SecAggRule.TooFew, RuleOf(() => world.Run()));
            Assert.Equal(SecAggStage.Aborted, world.Server.Stage);
        }
    }

    [Theory]
    [InlineData("one update")]
    [InlineData("one left out")]
    [InlineData("one twice")]
    [InlineData("altered")]
    [InlineData("no cipher text")]
    public void A_holder_opens_nothing_but_the_sum_over_those_who_signed(string cheat)
    {
        var world = new SecAggWorld(Setting);
        world.RunTo(SecAggStage.Revealing);
        CohortClient holder = world.Clients[Setting.Holders[0]];
        PaillierPublicKey key = world.Keys!.Advertised.Single(one => one.Slot == holder.Slot).SumKey!;
        UnmaskRequest request = world.Server.RequestFor(holder.Slot)!;
        byte[] sum = [.. request.Sum!];
        for (int at = 0; at < sum.Length; at += key.CipherLength)
        {
            BigInteger honest = Number(request.Sum), one = Number(world.Bodies[2]), inverse = Inverse(one, key.Modulus * key.Modulus);
            BigInteger other = cheat switch
            {
                "one update" => one,
                "one left out" => key.Add(honest, inverse),
                "one twice" => key.Add(honest, one),
                "altered" => key.Add(honest, PaillierEncryption.Encrypt(key, BigInteger.One << 2000, new SeededBytes(9))),
                _ => 0,
            };
            Array.Clear(sum, at, key.CipherLength);
            Assert.True(other.TryWriteBytes(sum.AsSpan(at, key.CipherLength), out _, isUnsigned: true));

            BigInteger Number(byte[] bytes) => new(bytes.AsSpan(at, key.CipherLength), isUnsigned: true);
        }

        Assert.Equal(SecAggRule.BadShare, RuleOf(() => holder.Reveal(request with { Sum = sum })));

        // The holder refuses further requests, so the server cannot retry until one is accepted.
        Assert.Equal(SecAggRule.WrongStage, RuleOf(() => holder.Reveal(request)));
    }

    [Fact]
    public void Aggregator_with_fewer_holders_than_the_threshold_reads_no_update_and_with_as_many_reads_all()
    {
        var world = new SecAggWorld(Setting);
        world.Run();
        foreach (int colluders in (int[])[2, 3])
        {
            foreach (int slot in world.Bodies.Keys)
            {
                Assert.Equal(colluders >= Setting.Threshold, Read(world, slot, colluders).SequenceEqual(Values(world, slot)));
            }
        }
    }

    [Fact]
    public void Only_holders_have_keys_and_only_they_are_asked()
    {
        var world = new SecAggWorld(Setting);
        world.RunTo(SecAggStage.Revealing);
        Assert.Equal(Setting.Holders.Order(), world.Keys!.Advertised.Where(keys => keys.SumKey is not null).Select(keys => keys.Slot));
        Assert.Equal(Setting.Holders.Order(), Enumerable.Range(0, 7).Where(slot => world.Server.RequestFor(slot) is not null));
        int other = Enumerable.Range(0, 7).Except(Setting.Holders).First();
        Assert.Equal(SecAggRule.UnknownSlot, RuleOf(() => world.Clients[other].Reveal(world.Server.RequestFor(Setting.Holders[0])!)));
        KeyAdvertisement forged = world.Keys.Advertised[other] with { SumKey = PaillierKeyTests.Key.Public };
        Assert.Equal(SecAggRule.Setting, RuleOf(() => new PaillierServer(Setting, SiteKeys.Instance).Take(forged)));
    }

    [Fact]
    public void Clients_take_turns_with_the_keys()
    {
        HashSet<int> seen = [.. Enumerable.Range(1, 7).SelectMany(round => (Setting with { Round = new RoundNumber(round) }).Holders)];
        Assert.Equal(7, seen.Count);
        Assert.NotEqual(Setting.Holders, (Setting with { Attempt = 2 }).Holders);
        Assert.Equal(4, Setting.Holders.Distinct().Count());
    }

    /// <summary>Returns what an aggregator can decrypt from an update with the keys of the first holders.</summary>
    private static long[] Read(SecAggWorld world, int slot, int colluders)
    {
        PaillierPacking packing = Setting.Packing;
        var shares = new List<(int, ulong[])>();
        for (int place = 0; place < colluders; place++)
        {
            PaillierKey key = SiteKeys.SumKeyOf(Setting.Holders[place]);
            var numbers = new ulong[Setting.Elements];
            for (int cipher = 0; cipher < packing.CiphersFor(numbers.Length); cipher++)
            {
                ReadOnlySpan<byte> bytes = world.Bodies[slot].AsSpan((place * Setting.SumLength) + (cipher * key.Public.CipherLength), key.Public.CipherLength);
                packing.Unpack(key.Decrypt(new BigInteger(bytes, isUnsigned: true))!.Value, cipher, numbers);
            }

            shares.Add((place, numbers));
        }

        var values = new long[Setting.Elements];
        SumSharing.Combine(shares, values);
        return values;
    }

    private static long[] Values(SecAggWorld world, int slot)
    {
        var values = new long[Setting.Elements];
        Setting.Encoding.Read(world.Ring(slot), values);
        return values;
    }

    private static BigInteger Inverse(BigInteger number, BigInteger modulus)
    {
        (BigInteger a, BigInteger b, BigInteger x, BigInteger y) = (number, modulus, 1, 0);
        while (!b.IsZero)
        {
            BigInteger quotient = a / b;
            (a, b, x, y) = (b, a % b, y, x - (quotient * y));
        }

        return ((x % modulus) + modulus) % modulus;
    }

    private static void RequireSum(SecAggWorld world, int[] survivors)
    {
        SecAggSum sum = world.Run();
        Assert.Equal(survivors, sum.Survivors);
        Assert.Equal(survivors.Sum(slot => world.Weights[slot]), sum.TotalWeight);
        var found = new long[Setting.Dimension];
        sum.Read(0, found);
        Assert.Equal(survivors.Select(slot => Values(world, slot)).Aggregate((all, one) => [.. all.Zip(one, (a, b) => a + b)])[..Setting.Dimension], found);
    }
}
