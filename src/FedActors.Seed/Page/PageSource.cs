using System.Runtime.CompilerServices;

namespace FedActors.Seed.Page;

/// <summary>Serves the dashboard and the data of the run that the reader has selected. Thread-safe.</summary>
internal sealed class PageSource(SeedView view, SiteKit kit, TimeProvider time) : IPageSource
{
    private readonly PageFile _file = PageFile.Load();
    private readonly PageBeat _beat = new();
    private readonly ConditionalWeakTable<RunProgress, RunPage> _pages = [];

    public ReadOnlyMemory<byte> Html => _file.Html;

    public string Policy => _file.Policy;

    public string NextSettings(string? run) => view.Catalog.NextSettings(run);

    public byte[]? Report(string run) => view.Studies.Find(run) is not { } study ? null : JsonSerializer.SerializeToUtf8Bytes(
        new PageReport(StudyReport.Files(study.Result, study.Facts).ToDictionary()), PageJson.Default.PageReport);

    public async Task<byte[]> ReadAsync(PeerIdentity who, PageQuery query, CancellationToken cancellation)
    {
        RunProgress shown = (query.Show is null ? null : view.State.Find(query.Show)) ?? view.State.Queue;
        byte[] answer = await _pages.GetValue(shown, run => new RunPage(view, run, kit, time))
            .ReadAsync(who, query, cancellation);
        return _beat.AddTo(answer, time.GetUtcNow());
    }
}
