using System.Diagnostics;
using System.Text;
using System.Text.Json;
using Contracts;
using FedActors.Reports.Charts;
using FedActors.Reports.Pages;
using FedActors.Reports.Timeline;
using FedActors.Seed.Page;

namespace FedActors.Seed.Tests.Page;

/// <summary>The page in Chromium, in virtual time, with the responses in <c>scenes.js</c> instead of a seed node.</summary>
public sealed class PageScriptTests
{
    private static readonly string? Browser = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator)
        .SelectMany(_ => (string[])["chromium", "chromium-browser", "google-chrome"], Path.Combine).FirstOrDefault(File.Exists);

    [Fact]
    public async Task Each_scene_shows_the_right_words_and_figures()
    {
        Assert.SkipWhen(Browser is null, "There is no Chromium on this machine.");
        CancellationToken stop = TestContext.Current.CancellationToken;
        using var directory = new TemporaryDirectory();
        string file = Path.Combine(directory.Path, "scenes.html"), scenes = await File.ReadAllTextAsync(Path.Combine(AppContext.BaseDirectory, "Page", "scenes.js"), stop);
        TimelineView[] views = [ScriptedRounds.Play(sites: 4, rounds: 12), ScriptedRounds.Play(sites: 1000, rounds: 100)];
        var timelines = views.Select(
            view => new { chart = new TimelineChart(view).Draw(), report = ReportPage.Begin("") + TimelineSection.Draw(view) });
        scenes = $"const timelines = {JsonSerializer.Serialize(timelines)}, "
            + $"hostile = {JsonSerializer.Serialize(ScriptedRounds.HostileName)};\n{scenes}";
        await File.WriteAllTextAsync(file, $"<!doctype html><meta charset=utf-8><body><script>const html = {JsonSerializer.Serialize(Encoding.UTF8.GetString(PageFile.Load().Html))};\n{scenes}</script>", stop);
        using Process shown = Process.Start(new ProcessStartInfo(Browser!,
        [
            "--headless", "--no-sandbox", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking", "--disable-component-update", "--disable-sync",
            $"--user-data-dir={Path.Combine(directory.Path, "profile")}", "--virtual-time-budget=600000", "--dump-dom", new Uri(file).AbsoluteUri,
        ]) { RedirectStandardOutput = true, RedirectStandardError = true })!;
        string[] said = await Task.WhenAll(shown.StandardOutput.ReadToEndAsync(stop), shown.StandardError.ReadToEndAsync(stop));
        await shown.WaitForExitAsync(stop);
        Assert.True(said[0].Contains("<body>0 failed</body>", StringComparison.Ordinal), string.Concat(said));
    }
}
