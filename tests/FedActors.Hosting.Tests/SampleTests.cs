using System.Diagnostics;

namespace FedActors.Hosting.Tests;

/// <summary>The samples do what their pages say.</summary>
public sealed class SampleTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    [Fact]
    public async Task A_seed_hears_from_each_hospital_how_many_rows_it_has()
    {
        using var patience = new CancellationTokenSource(Patience);
        using Process sample = Process.Start(new ProcessStartInfo("dotnet", [Path.Combine(AppContext.BaseDirectory, "..", "..", "RowsByHospital", "release", "RowsByHospital.dll")])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,

            // On a busy machine a node rightly warns that the seed is slow to answer.
            Environment = { ["Logging__LogLevel__FedActors.Network"] = "Error" },
        })!;
        Task<string> errors = sample.StandardError.ReadToEndAsync(patience.Token);
        string said = await sample.StandardOutput.ReadToEndAsync(patience.Token);
        await sample.WaitForExitAsync(patience.Token);

        Assert.Equal((0, ""), (sample.ExitCode, await errors));
        Assert.All(["anna has 200 rows", "ben has 300 rows", "carla has 400 rows"], line => Assert.Contains(line, said, StringComparison.Ordinal));
        Assert.All(said.Split('\n', StringSplitOptions.RemoveEmptyEntries), line => Assert.True(line.StartsWith("info: RowsByHospital", StringComparison.Ordinal) || line.Contains(" rows", StringComparison.Ordinal), line));
    }
}
