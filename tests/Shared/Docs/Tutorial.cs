using System.Diagnostics;

namespace Shared;

/// <summary>Runs the <c>bash</c> blocks of a Markdown page in order, as one script. Blocks marked <c>sh</c> are only examples.</summary>
internal static class Tutorial
{
    private const string Prologue = "set -e\nexec 2>&1\ntrap 'kill $(jobs -p) 2>/dev/null || true; wait' EXIT\n";

    /// <summary>Returns the page's commands, with a free port instead of the default one.</summary>
    public static string Commands(string page) =>
        string.Concat(page.Split("```bash\n")[1..].Select(block => block.Split("\n```")[0] + "\n")).Replace("7443", $"{FreePorts.Take()}");

    /// <summary>Runs the commands and returns their output. Fails at the first command that fails.</summary>
    /// <param name="commands">The script.</param>
    /// <param name="start">Supplies the working directory and the environment.</param>
    public static async Task<string> RunAsync(string commands, ProcessStartInfo start)
    {
        (start.FileName, start.RedirectStandardOutput) = ("timeout", true);
        Array.ForEach(["400", "bash", "-c", Prologue + commands], start.ArgumentList.Add);
        using Process process = Process.Start(start)!;
        string output = await process.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);
        await process.WaitForExitAsync(TestContext.Current.CancellationToken);
        Assert.True(process.ExitCode == 0, $"The commands ended with code {process.ExitCode}:\n{output}");
        return output;
    }
}
