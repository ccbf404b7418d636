using System.Diagnostics;
using Shared;

namespace FedActors.Hosting.Tests;

/// <summary>Checks that the samples behave as their README files describe.</summary>
public sealed class SampleTests
{
    [Fact]
    public void The_README_quotes_the_single_file_sample()
    {
        string quoted = File.ReadAllText(Path.Combine(Checkout.Root, "README.md")).Split("```csharp\n")[1].Split("\n```")[0];

        Assert.Empty(
            quoted.Split('\n').Except(File.ReadLines(Path.Combine(Checkout.Root, "samples", "Library", "autoencoder.cs"))));
    }

    [Fact]
    public void A_seed_hears_from_each_hospital_how_many_rows_it_has()
    {
        using var sample = new WatchedProcess(new ProcessStartInfo("dotnet", [BuiltProgram.PathOf("RowsByHospital")]));

        Assert.Equal((0, ""), (sample.AwaitExit(), sample.Errors));
        string said = sample.Output;
        Assert.All(["anna has 200 rows", "ben has 300 rows", "carla has 400 rows", "round 20 of hospitals has model"], line => Assert.Contains(line, said, StringComparison.Ordinal));

        // On a busy machine, members legitimately warn about slow peers. HostedMemberTests checks the warnings.
        Assert.DoesNotMatch("(?m)^(fail:|crit:|info: (?!RowsByHospital))", said);
    }
}
