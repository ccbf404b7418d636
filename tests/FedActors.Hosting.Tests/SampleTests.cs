using System.Diagnostics;

namespace FedActors.Hosting.Tests;

/// <summary>Checks that the samples behave as their README files describe.</summary>
public sealed class SampleTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    [Fact]
    public async Task A_seed_hears_from_each_hospital_how_many_rows_it_has()
    {
        using var patience = new CancellationTokenSource(Patience);
        using Process sample = Process.Start(new ProcessStartInfo("dotnet", [Shared.BuiltProgram.PathOf("RowsByHospital")])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        Task<string> errors = sample.StandardError.ReadToEndAsync(patience.Token);
        string said = await sample.StandardOutput.ReadToEndAsync(patience.Token);
        await sample.WaitForExitAsync(patience.Token);

        Assert.Equal((0, ""), (sample.ExitCode, await errors));
        Assert.All(["anna has 200 rows", "ben has 300 rows", "carla has 400 rows", "round 20 of hospitals has model"], line => Assert.Contains(line, said, StringComparison.Ordinal));

        // On a busy machine, members legitimately warn about slow peers. HostedMemberTests checks the warnings.
        Assert.DoesNotMatch("(?m)^(fail:|crit:|info: (?!RowsByHospital))", said);
    }
}
