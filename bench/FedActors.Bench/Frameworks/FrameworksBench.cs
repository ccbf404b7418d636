using FedActors.Bench.Harness;
using FedActors.Bench.Python;
using FedActors.Bench.Quality;

namespace FedActors.Bench.Frameworks;

/// <summary>Runs drawn apps under Flower or NVFlare and under FedActors, and compares the saved states.</summary>
internal static class FrameworksBench
{
    public static void Run(BenchReport report)
    {
        if (PythonPeer.RunWith(ScriptFederation.Python, "import flwr, nvflare, safetensors, torch", []) is null)
        {
            report.Skip("drawn apps", "FEDACTORS_PYTHON must name a Python with flwr, nvflare, safetensors and torch");
            return;
        }

        ScriptFigure[] figures = AutoLimitsBench.InFolder(folder =>
        {
            Call("draw", folder, report.IsQuick ? "7" : "42");
            foreach (string app in Directory.GetDirectories(folder).Order(StringComparer.Ordinal))
            {
                report.Progress(Path.GetFileName(app));
                Train(app);
            }

            return Call("compare", folder)[0];
        });
        foreach (ScriptFigure figure in figures)
        {
            // The short form has too few apps for a share.
            double? atMost = report.IsQuick && figure.Unit == "%" ? null : figure.AtMost;
            report.Ours(figure.What, figure.Value, figure.Unit, report.IsQuick ? null : figure.AtLeast, atMost, figure.Note);
        }
    }

    private static ScriptFigure[][] Call(params string[] arguments) =>
        ScriptFigure.Measure("Frameworks", "drawn_apps.py", arguments);

    private static void Train(string app)
    {
        try
        {
            WarmCommands.Run("run", Path.Combine(app, "run.conf"), "--out", Path.Combine(app, "out"));
        }
        catch (InvalidOperationException error)
        {
            File.WriteAllText(Path.Combine(app, "error.txt"), error.Message);
        }
    }
}
