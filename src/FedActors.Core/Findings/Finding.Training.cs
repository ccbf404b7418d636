namespace FedActors.Core.Findings;

// Findings on the course of the losses. They exclude one another, so LossCheck chooses among them.
internal partial record Finding
{
    private static IEnumerable<Finding> CheckTraining(ModelEvidence evidence) =>
        evidence is { Run: { } run, Last: { } last } ? new LossCheck(evidence, run, last).FindProblems() : [];

    /// <summary>A problem with the training. JSON has the sentences of these findings as <c>trainingWarning</c>.</summary>
    public abstract record TrainingProblem : Note;

    /// <summary>The test loss is far above the training loss.</summary>
    public sealed record Overfitted(double TrainLoss, double TestLoss, bool IsAutomatic) : TrainingProblem
    {
        public override string Describe() =>
            $"the model has overfitted: its loss is {Figures.Loss(TrainLoss)} while each site trains on its own rows, but "
            + $"{Figures.Loss(TestLoss)} on the test rows. {Remedy}";

        private string Remedy =>
            IsAutomatic ? "Train less, or use a smaller model." : "Start afresh with training.automatic = true, or train less.";
    }

    /// <summary>The test loss rose while the training loss fell.</summary>
    public sealed record TestLossRose(double Lowest, double Last) : TrainingProblem
    {
        public override string Describe() =>
            $"the model has overfitted: its test loss rose from {Figures.Loss(Lowest)} to {Figures.Loss(Last)} "
            + "while its training loss fell. Train less, or let training.automatic keep the best model.";
    }

    public sealed record LossRose(double Lowest, double Last) : TrainingProblem
    {
        public override string Describe() =>
            $"the loss rose from {Figures.Loss(Lowest)} to {Figures.Loss(Last)}: either the learning rate is too high (lower "
            + "training.learning-rate) or the model is overfitting (training.automatic keeps the best model).";
    }

    /// <param name="Fall">The share by which the loss fell in the last <paramref name="Rounds"/> rounds.</param>
    public sealed record StillImproving(double Fall, int Rounds) : TrainingProblem
    {
        public override string Describe()
        {
            string period = Rounds == 1 ? "round" : $"{Rounds} rounds";
            return $"the model was still improving: its loss was still falling, by {Figures.Percent(Fall)} in the last {period}. "
                + "Let it train for longer: raise run.rounds or the budget that ended the run, or stop it later.";
        }
    }

    /// <summary>Some of the present sites had no say in the choice of the best model.</summary>
    public sealed record ValidationIncomplete(int SilentSites, int Sites) : TrainingProblem
    {
        public override string Describe() =>
            $"{SilentSites} of {Sites} sites reported no validation loss at the end, so the other sites' rows chose the model. "
            + "A site reports none if it is absent or runs an earlier release; otherwise its node's log has the reason.";
    }

    /// <summary>Automatic training had no validation loss from any site.</summary>
    public sealed record ValidationMissing : TrainingProblem
    {
        public override string Describe() => $"{TrainingController.NoValidation}.";
    }
}
