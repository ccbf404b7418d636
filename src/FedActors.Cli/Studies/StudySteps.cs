using FedActors.Computations.InProcess;

namespace FedActors.Cli.Studies;

/// <summary>Performs the steps of an analysis or tree run when its life cycle asks for them.</summary>
internal static class StudySteps
{
    public static (LocalStudy Study, RunOutcome Outcome) Perform(StudyFile file, int regions, Func<LocalStudy, RunEnd> compute)
    {
        RunKind kind = file.Options.Study!.TrainsTrees ? RunKind.Trees : RunKind.Analysis;
        var run = new LocalLifecycle(file.Options.Name, kind, new RunPlan(RunPlan.OfAnalysis));
        LocalStudy? study = null;
        run.Perform(step =>
        {
            study = step == RunStep.FixCohort ? file.Agree(regions) : study;
            return step == RunStep.Compute ? compute(study!) : null;
        });
        return (study!, run.Outcome);
    }
}
