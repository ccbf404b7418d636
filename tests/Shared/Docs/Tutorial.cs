using System.Diagnostics;
using System.Text.RegularExpressions;

namespace Shared;

/// <summary>
/// Runs the <c>bash</c> blocks of a Markdown page in order, as one script. The <c>text</c> blocks that follow one show its
/// output. Blocks marked <c>sh</c> or <c>console</c> are only examples.
/// </summary>
internal static class Tutorial
{
    private const string Prologue = "set -e\nexec 2>&1\ntrap 'kill $(jobs -p) 2>/dev/null || true; wait' EXIT\n";
    private const string EndOfStep = "--- end of step ---";

    /// <summary>Returns the page's commands, with a free port instead of the default one.</summary>
    public static string Commands(string page) =>
        string.Concat(page.Split("```bash\n")[1..].Select(block => block.Split("\n```")[0] + "\n")).Replace("7443", $"{FreePorts.Take()}");

    /// <summary>Like <see cref="Commands"/>, but marks the end of each block's output for <see cref="Check"/>.</summary>
    public static string Script(string page) =>
        Commands(string.Concat(Steps(page).Select(step => $"```bash\n{step.Commands}echo '{EndOfStep}'\n```\n")));

    /// <summary>Fails unless each block of the page's <see cref="Script"/> has printed what the page shows for it.</summary>
    public static void Check(string page, string output)
    {
        string[] outputs = output.Split(EndOfStep)[..^1];
        Assert.Equal(Steps(page).Count, outputs.Length);
        Assert.Contains(Steps(page), step => step.Shown.Count > 0);
        Assert.Multiple([.. outputs.Select((printed, step) => (Action)(() => CheckStep(page, step, printed)))]);
    }

    /// <summary>Checks the output of one block, counted from 0.</summary>
    public static void CheckStep(string page, int step, string output)
    {
        (string commands, List<ShownOutput> shown) = Steps(page)[step];
        string[] missing = [.. shown.SelectMany(block => block.LinesMissingFrom(output))];
        Assert.True(missing.Length == 0, $"{commands}did not print:\n{string.Join('\n', missing)}\nThe output was:\n{output}");
    }

    /// <summary>Runs the commands and returns their output. Fails at the first command that fails.</summary>
    /// <param name="commands">The script.</param>
    /// <param name="start">Supplies the working directory and the environment.</param>
    public static async Task<string> RunAsync(string commands, ProcessStartInfo start, int secondsMax = 400)
    {
        (start.FileName, start.RedirectStandardOutput) = ("timeout", true);
        Array.ForEach([$"{secondsMax}", "bash", "-c", Prologue + commands], start.ArgumentList.Add);
        using Process process = Process.Start(start)!;
        string output = await process.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);
        await process.WaitForExitAsync(TestContext.Current.CancellationToken);
        Assert.True(process.ExitCode == 0, $"The commands ended with code {process.ExitCode}:\n{output}");
        return output;
    }

    private static List<(string Commands, List<ShownOutput> Shown)> Steps(string page)
    {
        List<(string, List<ShownOutput>)> steps = [];
        List<ShownOutput>? shown = null;
        foreach (Match block in Regex.Matches(page, @"(?ms)^```([^\n]*)\n(.*?)^```$"))
        {
            (string kind, string text) = (block.Groups[1].Value, block.Groups[2].Value);
            switch (kind)
            {
                case "bash": steps.Add((text, shown = [])); break;
                case "text" or "text varies": shown?.Add(new ShownOutput(text, FiguresVary: kind != "text")); break;
                case "sh" or "console": shown = null; break;
            }
        }

        return steps;
    }
}
