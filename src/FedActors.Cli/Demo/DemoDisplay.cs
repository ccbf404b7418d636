using Spectre.Console;
using Spectre.Console.Rendering;
using Table = Spectre.Console.Table;

namespace FedActors.Cli.Demo;

/// <summary>
/// Displays the demo's progress: a live table on a terminal, plain lines when the output is piped, and nothing with
/// <c>--json</c>.
/// </summary>
internal sealed class DemoDisplay(Screen screen, DemoBoard board)
{
    private const int NewsShown = 8, BarColumns = 40;

    public TResult Show<TResult>(Func<TResult> work)
    {
        switch (screen.Progress)
        {
            case ProgressKind.Lines:
                board.Said = line => Console.Out.WriteLine(Screen.Printable(line));
                return work();
            case ProgressKind.Live: return Screen.DrawWhile(work, screen.ProgressConsole, Draw);
            default: return work();
        }
    }

    internal Rows Draw()
    {
        int filled = (int)(BarColumns * board.Trained);
        Table table = new Table().Border(TableBorder.Simple);
        foreach (string head in (string[])["node", "examples", "state", "cluster", "counted", "round time"])
        {
            table.AddColumn(new TableColumn(head).RightAligned().NoWrap());
        }

        foreach (DemoSite site in board.Sites)
        {
            string colour = site.State switch { "training" => "green", "killed" => "red", _ => "yellow" };
            table.AddRow(site.Name, site.Examples > 0 ? $"{site.Examples}" : "-", $"[{colour}]{site.State}[/]", site.Cluster,
                $"{site.Counted}", site.Seconds is { } seconds ? Figures.Seconds(seconds) : "-");
        }

        List<IRenderable> lines =
        [
            .. board.Studies.Select(study => new Markup(
                $"[bold]{study.Name,-6}[/]  round [bold]{study.Round,4}[/]   accuracy [bold]{Figures.Percent(study.Accuracy)}[/]   "
                + $"loss [bold]{Figures.Loss(study.Loss)}[/]")),
            new Markup($"[green]{new string('━', filled)}[/][grey]{new string('─', BarColumns - filled)}[/]  [grey]Ctrl-C stops[/]"),
            table,
        ];
        lines.AddRange(board.Last(NewsShown)
            .Select(news => new Markup($"[grey]{Markup.Escape(Screen.Printable(news))}[/]").Overflow(Overflow.Ellipsis)));
        return new Rows(lines);
    }
}
