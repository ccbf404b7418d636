namespace FedActors.Sites.Delivery;

/// <summary>Reports what became of a run's model, in the node's log and the model's folder. No failure affects a run.</summary>
internal sealed class ModelLog(SiteContext site, ILogger log)
{
    public const string Event = "site-model";

    public void ReportReceived(ModelFolder folder)
    {
        Write(folder, LogLevel.Information, $"the final model is {folder.GlobalFile}", folder.GlobalFile);
        if (folder.Record.IsPersonalised)
        {
            Write(folder, LogLevel.Information, $"the model for this site is {folder.ModelFile}", folder.ModelFile);
        }

        if (folder.Record.Problem is { } problem)
        {
            Write(folder, LogLevel.Warning, problem, file: null);
        }

        if (!folder.Record.IsCombinable)
        {
            WarnOfShortage(folder);
        }
    }

    public void ReportComplete(ModelFolder folder)
    {
        site.LogResult(folder.Record.Run, folder.FindResult()!.Result, log);
        Write(folder, LogLevel.Information, $"the model for this site is {folder.ModelFile}", folder.ModelFile);
        WarnOfShortage(folder);
    }

    /// <summary>Unless the refusal is final, the node asks again at its next start.</summary>
    public void ReportRefusal(ModelFolder folder, Problem refusal)
    {
        bool isFinal = refusal.Reason is Reasons.NotInCohort or Reasons.UnknownRun or Reasons.ModelNotKept or Reasons.UnknownBlob;
        string problem = $"This site gets no model. {refusal.Detail}";
        ModelStage stage = isFinal ? ModelStage.Refused : ModelStage.Awaited;
        ReportProblem(folder with { Record = folder.Record with { Stage = stage } }, LogLevel.Information, problem);
    }

    public ModelFolder ReportProblem(ModelFolder folder, LogLevel level, string problem)
    {
        if (problem == folder.Record.Problem)
        {
            return folder;
        }

        Write(folder, level, problem, file: null);
        return TrySave(folder, folder.Record with { Problem = problem });
    }

    /// <summary>If the record cannot be written, this process still works from it.</summary>
    public ModelFolder TrySave(ModelFolder folder, ModelRecord record)
    {
        Guard(() => folder.Save(record));
        return folder with { Record = record };
    }

    public void Guard(Action useFolders)
    {
        try
        {
            useFolders();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            log.Event(LogLevel.Warning, Event, $"the site's folder of models cannot be used: {error.Message}");
        }
    }

    private void WarnOfShortage(ModelFolder latest) => Guard(() =>
    {
        ModelSpace space = new ModelFolders(site.Options.State).Space;
        if (space.FindShortage(latest) is { } shortage)
        {
            Write(latest, LogLevel.Warning, $"{shortage} {space.Describe()}", file: null);
        }
    });

    private void Write(ModelFolder folder, LogLevel level, string text, string? file) =>
        log.Event(level, Event, SafeText.Line($"run {folder.Record.Run}: {text}"), ("run", folder.Record.Run), ("file", file));
}
