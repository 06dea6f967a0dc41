package io.fairlead.chaos.kit;

class FileBankTest {
    @RaftSimulation(seeds = 5)
    void accounts_survive_restarts_and_file_snapshots(Simulated<FileBank, Boolean> bank) {
        bank.machineIn(FileBank::new)
                .command(random -> Bank.transfer(random.below(5), random.below(5), random.between(1, 60)))
                .sameState(Bank::accounts);
    }
}
